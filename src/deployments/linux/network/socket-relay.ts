/**
 * A netfilter netlink socket and a raw IP socket. Node can open neither, so a Perl process holds them and
 * relays their datagrams over its standard streams. Perl is part of every Debian system, and the program uses
 * no module. It exits when the agent does.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';

/** The firewall mark of the packets that we send, which must not be queued again. */
export const OWN_MARK = 0x17;

/** Each datagram follows its length. One from the agent starts with `n` for netlink or `r` for raw. */
const PROGRAM = String.raw`
my ($AF_INET, $AF_NETLINK, $SOCK_RAW, $NETLINK_NETFILTER, $IPPROTO_RAW) = (2, 16, 3, 12, 255);
my ($SOL_SOCKET, $SO_SNDBUF, $SO_RCVBUF, $SO_SNDBUFFORCE, $SO_RCVBUFFORCE, $SO_MARK) = (1, 7, 8, 32, 33, 36);
my ($SOL_NETLINK, $NETLINK_NO_ENOBUFS, $MSG_DONTWAIT, $buffer) = (270, 5, 64, pack 'i', 1 << 24);
$SIG{INT} = $SIG{HUP} = 'IGNORE';
socket my $netlink, $AF_NETLINK, $SOCK_RAW, $NETLINK_NETFILTER or die "no netlink socket: $!\n";
socket my $raw, $AF_INET, $SOCK_RAW, $IPPROTO_RAW or die "no raw socket: $!\n";
setsockopt $raw, $SOL_SOCKET, $SO_MARK, pack 'i', ${OWN_MARK} or die "cannot mark packets: $!\n";
setsockopt $raw, $SOL_SOCKET, $_, $buffer for $SO_SNDBUF, $SO_SNDBUFFORCE;
setsockopt $netlink, $SOL_SOCKET, $_, $buffer for $SO_RCVBUF, $SO_RCVBUFFORCE;
setsockopt $netlink, $SOL_NETLINK, $NETLINK_NO_ENOBUFS, pack 'i', 1;
binmode STDIN; binmode STDOUT; $| = 1;
my ($both, $input, $datagram) = ('', '', '');
vec($both, $_, 1) = 1 for 0, fileno $netlink;
while (1) {
  select(my $ready = $both, undef, undef, undef) > 0 or next;
  if (vec $ready, fileno $netlink, 1) {
    my $output = '';
    $output .= pack 'N/a*', $datagram
      while length $output < 1 << 18 and defined recv $netlink, $datagram, 1 << 17, $MSG_DONTWAIT;
    print $output;
  }
  vec $ready, 0, 1 or next;
  sysread STDIN, $input, 1 << 20, length $input or exit;
  while (length $input >= 4 and length $input >= 4 + unpack 'N', $input) {
    my ($kind, $data) = unpack 'x4 a a*', substr $input, 0, 4 + unpack('N', $input), '';
    if ($kind eq 'n') { send $netlink, $data, 0, pack 'S x10', $AF_NETLINK }
    else { send $raw, $data, $MSG_DONTWAIT, pack 'S x2 a4 x8', $AF_INET, substr $data, 16, 4 }
  }
}`;

const LENGTH_BYTES = 4;
/** A datagram must fit into the default send buffer of a netlink socket. */
const BATCH_BYTES_MAX = 32 * 1024;

export class SocketRelay {
  /** Resolves to the reason why the process ended. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcessWithoutNullStreams;
  /** The netlink messages of this turn. The kernel takes them in one datagram, with one system call. */
  readonly #batch = Buffer.alloc(BATCH_BYTES_MAX);
  #batchBytes = 0;

  constructor(onNetlink: (datagram: Buffer) => void) {
    const child = spawn('perl', ['-e', PROGRAM], { env: { PATH: process.env.PATH } });
    this.#child = child;
    let errors = '';
    let rest: Buffer = Buffer.alloc(0);
    child.stdin.on('error', () => {});
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    child.stdout.on('data', (chunk: Buffer) => {
      rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
      let at = 0;
      while (at + LENGTH_BYTES <= rest.length) {
        const end = at + LENGTH_BYTES + rest.readUInt32BE(at);
        if (end > rest.length) break;
        onNetlink(rest.subarray(at + LENGTH_BYTES, end));
        at = end;
      }
      rest = rest.subarray(at);
    });
    this.ended = new Promise((resolve) => {
      child.once('error', ({ code, message }: NodeJS.ErrnoException) =>
        resolve(code === 'ENOENT' ? 'perl is not installed' : message),
      );
      child.once('close', (code, signal) => resolve(errors.trim() || `perl ended with ${signal ?? code}`));
    });
  }

  /** The message's length must be a multiple of 4. */
  sendNetlink(message: Buffer): void {
    if (this.#batchBytes + message.length > BATCH_BYTES_MAX) this.#flush();
    if (this.#batchBytes === 0) process.nextTick(() => this.#flush());
    this.#batch.set(message, this.#batchBytes);
    this.#batchBytes += message.length;
  }

  /** Sends an IPv4 packet, with its header. */
  sendRaw(packet: Buffer): void {
    this.#flush();
    this.#send('r', packet);
  }

  /** Resolves when everything has been sent. */
  async close(): Promise<void> {
    this.#flush();
    this.#child.stdin.end();
    await this.ended;
  }

  #flush(): void {
    if (this.#batchBytes > 0) this.#send('n', this.#batch.subarray(0, this.#batchBytes));
    this.#batchBytes = 0;
  }

  #send(kind: 'n' | 'r', data: Buffer): void {
    const { stdin } = this.#child;
    if (!stdin.writable) return;
    const frame = Buffer.allocUnsafe(LENGTH_BYTES + 1 + data.length);
    frame.writeUInt32BE(1 + data.length);
    frame[LENGTH_BYTES] = kind.charCodeAt(0);
    frame.set(data, LENGTH_BYTES + 1);
    stdin.write(frame);
  }
}
