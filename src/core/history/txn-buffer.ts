/**
 * A transaction that a reader has parsed straight into words, so that no arrays are allocated for it. The
 * layout is that of `PackedTxns`, except that keys are integers and names are indices into `fs`. It is
 * reused: the packer copies it.
 */
export class TxnBuffer {
  readonly words = new Int32Array(16_384);
  readonly fs: string[] = [];
  end = 0;
}
