/**
 * Gives each process that opens an assertion file a file of its own. Several SDKs truncate their output and
 * then write at their own offset, so processes that share a file destroy each other's assertions.
 *
 * The name is a link to an empty file on which we hold a lease (fcntl(2)). The kernel suspends a process that
 * opens it for writing until the link points to the next file. Node cannot take leases; Perl is part of
 * every Debian system, and so of the sidecar.
 *
 * Two processes that open the name at the same instant still get one file. inotify(7) counts its writers,
 * and the newline that it starts with shows whether all of them appended.
 */
import { spawn } from 'node:child_process';
import { LineSplitter } from '../../../env/real/host-protocol.ts';

/** The system calls inotify_init1 and inotify_add_watch, which Perl has no names for. */
const INOTIFY_CALLS: Readonly<Record<string, readonly string[]>> = {
  x64: ['294', '254'],
  arm64: ['26', '27'],
};

/**
 * Reads `+NAME` and `-NAME`, and confirms each with `done`. When no writer of a file is left, it prints
 * `closed FILE`, or `overwritten FILE`.
 */
const PROGRAM = String.raw`
use strict; use Fcntl;
use constant { SET_LEASE => 1024, GET_LEASE => 1025, CLOSE_WRITE => 8 };
my ($count, $input, $swept, %current, %next, %taken, %closes) = (0, '', 0);
$| = 1; umask 0; $SIG{IO} = sub {};
my ($init, $add_watch) = map { $_ + 0 } @ARGV;
my $events;
open($events, '<&=', syscall($init, O_NONBLOCK)) or undef $events if $init;

sub watch {
  my ($path) = @_;
  syscall($add_watch, fileno $events, $path, CLOSE_WRITE) if $events;
}
sub count_closes {
  while ($events && sysread($events, my $batch, 65536)) {
    my @names = unpack '(x12 L/Z)*', $batch;
    $closes{$_}++ for grep { /^\d+\.jsonl$/ } @names;
  }
}
sub prepare {
  my ($name) = @_;
  my $path = sprintf '%09d.jsonl', ++$count;
  sysopen(my $new, $path, O_WRONLY | O_CREAT | O_EXCL, 0666) or die "$path: $!";
  # The kernel merges equal events in a row. With a second watch, no two in a row are equal.
  watch($path);
  syswrite($new, "\n");
  close $new;
  sysopen(my $handle, $path, O_RDONLY) or die "$path: $!";
  my $leased = fcntl($handle, SET_LEASE, F_RDLCK);
  unlink "$name.next";
  symlink($path, "$name.next") or die "$name: $!";
  $next{$name} = { path => $path, handle => $handle, leased => $leased };
}
sub give_up {
  my ($file) = @_;
  return unless $file;
  fcntl($file->{handle}, SET_LEASE, F_UNLCK);
  $taken{$file->{path}} = $file;
}
sub advance {
  my ($name) = @_;
  rename("$name.next", $name);
  my $old = $current{$name};
  $current{$name} = $next{$name};
  prepare($name);
  give_up($old);
}
sub sweep {
  for my $path (sort keys %taken) {
    next unless $_[0] || $taken{$path}{seen}++;
    next unless fcntl($taken{$path}{handle}, SET_LEASE, F_RDLCK);
    count_closes();
    my $writers = (delete($closes{$path}) // 1) - 1;
    sysread(delete($taken{$path})->{handle}, my $first, 1);
    print $writers > 1 && $first ne "\n" ? 'overwritten' : 'closed', " $path\n";
  }
}

watch('.');
for (;;) {
  my @leased = grep { $current{$_}{leased} } keys %current;
  my @opened = grep { fcntl($current{$_}{handle}, GET_LEASE, 0) != F_RDLCK } @leased;
  advance($_) for @opened;
  if (time != $swept) { $swept = time; sweep(0) }
  my $ready = "\1";
  next if select($ready, undef, undef, @opened ? 0 : 0.05) < 1;
  sysread(STDIN, $input, 4096, length $input) or exit;
  while ($input =~ s/^(.)(.*)\n//) {
    my ($verb, $name) = ($1, $2);
    if ($verb eq '+') { prepare($name); advance($name) }
    else { unlink $name, "$name.next"; give_up(delete $_->{$name}) for \%current, \%next; sweep(1) }
    print "done\n";
  }
}
`;

export interface SplitterEvents {
  /** No process has this file open for writing any more. */
  onClosed(file: string, isOverwritten: boolean): void;
  onFailure(reason: string): void;
}

export class OutputSplitter {
  readonly #send: (line: string) => void;
  readonly #waiting: (() => void)[] = [];
  readonly #names = new Set<string>();
  #isRunning = true;
  readonly close: () => void;

  constructor(directory: string, events: SplitterEvents) {
    const child = spawn('perl', ['-e', PROGRAM, ...(INOTIFY_CALLS[process.arch] ?? [])], {
      cwd: directory,
      env: { PATH: process.env.PATH },
    });
    let errors = '';
    const lines = new LineSplitter((line) => {
      const [word, file] = line.split(' ');
      if (file === undefined) this.#waiting.shift()?.();
      else events.onClosed(file, word === 'overwritten');
    });
    child.stdout.setEncoding('utf8').on('data', (text: string) => lines.push(text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    child.stdin.on('error', () => {});
    child.on('error', (error) => {
      errors += error.message;
    });
    child.once('close', (code) => {
      this.#isRunning = false;
      if (code !== 0) events.onFailure(errors.trim() || 'it was killed');
      for (const resolve of this.#waiting.splice(0)) resolve();
    });
    this.#send = (line) => child.stdin.write(`${line}\n`);
    this.close = () => child.stdin.end();
  }

  /** Creates the name, which every user may write to. */
  add(name: string): Promise<void> {
    this.#names.add(name);
    return this.#request(`+${name}`);
  }

  /** Resolves after `onClosed` for every file whose writers are gone. */
  remove(name: string): Promise<void> {
    this.#names.delete(name);
    return this.#request(`-${name}`);
  }

  async removeAll(): Promise<void> {
    await Promise.all([...this.#names].map((name) => this.remove(name)));
  }

  #request(line: string): Promise<void> {
    if (!this.#isRunning) return Promise.resolve();
    this.#send(line);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}
