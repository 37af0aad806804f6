export interface Output {
  readonly text: string;
  readonly exitCode: number;
}

export const succeed = (text = ''): Output => ({ text, exitCode: 0 });

/** Returns the single-quoted word that follows the first match of `prefix`, without its quotes. */
export const readQuoted = (script: string, prefix: string): string | undefined =>
  new RegExp(String.raw`${prefix}'([^']*(?:'\\''[^']*)*)'`, 'm').exec(script)?.[1]?.replaceAll(`'\\''`, `'`);

/** Reads one of the variables with which Medic's scripts begin. */
export const readVariable = (script: string, name: string): string | undefined => readQuoted(script, `^${name}=`);
