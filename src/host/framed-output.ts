export interface FramedEnd {
  readonly code: number;
  readonly why: string;
  readonly leftover: boolean;
}

/** If the command never starts, the last lines of the host's login banner explain why. */
const BANNER_TAIL_BYTES = 4_096;

/**
 * Extracts a command's output from surrounding text, such as an SSH login banner. The output starts after a line that
 * contains the marker string `mark`. It ends at a line with the same marker followed by the fields of `FramedEnd`.
 */
export class FramedOutput {
  readonly #mark: string;
  readonly #take: (output: Buffer) => void;
  #held = Buffer.alloc(0);
  #hasBegun = false;
  #end: FramedEnd | null = null;

  constructor({ mark, onOutput }: { readonly mark: string; readonly onOutput: (output: Buffer) => void }) {
    this.#mark = mark;
    this.#take = onOutput;
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** The command's exit status, or `null` while the command is running or if the connection was lost. */
  get end(): FramedEnd | null {
    return this.#end;
  }

  /** What the host sent, such as a login banner, if the command's output never began. Otherwise empty. */
  get greeting(): string {
    return this.#hasBegun ? '' : this.#held.toString('utf8').trim();
  }

  push(chunk: Uint8Array): void {
    if (this.#end) return;
    this.#held = Buffer.concat([this.#held, chunk]);
    if (!this.#hasBegun && !this.#findBegin()) return;
    const behind = this.#held.indexOf(`\n${this.#mark} `);
    if (behind < 0) return this.#give(this.#held.length - this.#mark.length - 1);
    this.#give(behind);
    const [, code, why = '', leftover] = / (\d*) (\w+) (\d)\n/.exec(this.#held.toString('latin1')) ?? [];
    if (leftover !== undefined) this.#end = { code: Number(code || Number.NaN), why, leftover: leftover === '1' };
  }

  /** Flushes any buffered output at the end of the stream. */
  close(): void {
    if (this.#hasBegun && !this.#end) this.#give(this.#held.length);
  }

  #findBegin(): boolean {
    const line = `${this.#mark}\n`;
    const at = this.#held.indexOf(line);
    this.#hasBegun = at >= 0;
    this.#held = this.#held.subarray(this.#hasBegun ? at + line.length : -BANNER_TAIL_BYTES);
    return this.#hasBegun;
  }

  #give(bytes: number): void {
    if (bytes <= 0) return;
    this.#take(this.#held.subarray(0, bytes));
    this.#held = this.#held.subarray(bytes);
  }
}
