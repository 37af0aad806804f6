/** Go's error for invalid JSON (Go: `json.SyntaxError`). */
export interface GoSyntaxError {
  readonly message: string;
  /** Number of bytes read when the error was detected, including the offending byte. */
  readonly offset: number;
}

/** JSON type names as they appear in Go's error messages. */
export type GoKind = 'string' | 'number' | 'bool' | 'array' | 'object' | 'null';

export function getGoKind(value: unknown): GoKind {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : (typeof value as 'string' | 'number' | 'object');
}

/** Returns the offset just after the value of `key`. Go reports this offset when the value has the wrong type. */
export function findOffsetAfterValue(body: string, key: string): number {
  const value = new RegExp(`${JSON.stringify(key).replace(/[$.*+?()[\]|]/g, '\\$&')}\\s*:\\s*("[^"]*"|[^,}\\s]+)`);
  const found = value.exec(body);
  return found === null ? body.length : found.index + found[0].length;
}

/** Returns Go's syntax error for the text, or `null` if it is valid JSON. */
export function findSyntaxError(text: string): GoSyntaxError | null {
  const scanner = new Scanner(text);
  try {
    scanner.value();
    scanner.end();
    return null;
  } catch (error) {
    if (error instanceof ScanError) return error.fault;
    throw error;
  }
}

class ScanError extends Error {
  constructor(readonly fault: GoSyntaxError) {
    super(fault.message);
  }
}

/** Scans JSON as Go's scanner does, only to reproduce its error messages. */
class Scanner {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  value(): void {
    const start = this.#peek();
    if (start === '{') this.#object();
    else if (start === '[') this.#array();
    else if (start === '"') this.#string();
    else if (/[-\d]/.test(start)) this.#number();
    else if (start === 't') this.#literal('true');
    else if (start === 'f') this.#literal('false');
    else if (start === 'n') this.#literal('null');
    else this.#fail('looking for beginning of value');
  }

  end(): void {
    this.#skipBlanks();
    if (this.#at < this.#text.length) this.#fail('after top-level value');
  }

  #object(): void {
    this.#at += 1;
    if (this.#peek() === '}') return this.#step();
    for (;;) {
      if (this.#peek() !== '"') this.#fail('looking for beginning of object key string');
      this.#string();
      if (this.#peek() !== ':') this.#fail('after object key');
      this.#at += 1;
      this.value();
      const next = this.#peek();
      if (next === '}') return this.#step();
      if (next !== ',') this.#fail('after object key:value pair');
      this.#at += 1;
    }
  }

  #array(): void {
    this.#at += 1;
    if (this.#peek() === ']') return this.#step();
    for (;;) {
      this.value();
      const next = this.#peek();
      if (next === ']') return this.#step();
      if (next !== ',') this.#fail('after array element');
      this.#at += 1;
    }
  }

  #string(): void {
    for (this.#at += 1; this.#char() !== '"'; this.#at += 1) {
      if (this.#char() < ' ') this.#fail('in string literal');
      if (this.#char() === '\\') this.#escape();
    }
    this.#at += 1;
  }

  #escape(): void {
    this.#at += 1;
    if (this.#char() !== 'u') {
      if (!/["\\/bfnrt]/.test(this.#char())) this.#fail('in string escape code');
      return;
    }
    for (let digit = 0; digit < 4; digit += 1) {
      this.#at += 1;
      if (!/[\da-fA-F]/.test(this.#char())) this.#fail('in \\u hexadecimal character escape');
    }
  }

  #number(): void {
    const number = /^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?/.exec(this.#text.slice(this.#at));
    this.#at += number?.[0].length ?? 1;
    if (number === null) this.#fail('in numeric literal');
  }

  #literal(word: string): void {
    for (const [index, letter] of [...word].entries()) {
      if (this.#char() !== letter) this.#fail(`in literal ${word} (expecting ${quoteChar(word[index] ?? '')})`);
      this.#at += 1;
    }
  }

  #step(): void {
    this.#at += 1;
  }

  #skipBlanks(): void {
    while (/[ \t\r\n]/.test(this.#text[this.#at] ?? '')) this.#at += 1;
  }

  #peek(): string {
    this.#skipBlanks();
    return this.#char();
  }

  #char(): string {
    const char = this.#text[this.#at];
    if (char === undefined) throw new ScanError({ message: 'unexpected end of JSON input', offset: this.#text.length });
    return char;
  }

  #fail(where: string): never {
    throw new ScanError({ message: `invalid character ${quoteChar(this.#char())} ${where}`, offset: this.#at + 1 });
  }
}

function quoteChar(char: string): string {
  return char === "'" ? `'\\''` : `'${char}'`;
}
