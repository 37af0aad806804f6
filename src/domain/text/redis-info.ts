/** The fields of `INFO` from all sections. */
export type InfoFields = ReadonlyMap<string, string>;

export const parseInfoFields = (text: string): InfoFields =>
  new Map([...text.matchAll(/^([^#:\r\n][^:\r\n]*):(.*?)\r?$/gm)].map(([, name = '', value = '']) => [name, value]));
