export interface InputFile {
  /** Path relative to the folder that contains all of the input, such as `101/TEST-cart.xml`. */
  readonly name: string;
  readonly text: string;
  /** The reason why the file could not be read, in which case `text` is empty. */
  readonly unread?: string;
}

/** Serialises the input files into one text that can be read line by line. {@link unpackInputFiles} reverses this. */
export const packInputFiles = (inputFiles: readonly InputFile[]): string =>
  JSON.stringify(
    inputFiles.map(({ text, ...file }) => ({ ...file, lines: text.split('\n') })),
    null,
    1,
  );

export const unpackInputFiles = (packed: string): readonly InputFile[] =>
  (JSON.parse(packed) as (Omit<InputFile, 'text'> & { lines: string[] })[]).map(({ lines, ...file }) => ({
    ...file,
    text: lines.join('\n'),
  }));
