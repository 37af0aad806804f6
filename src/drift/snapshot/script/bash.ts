/** Tags a bash script. Backslashes are literal, except that `\${` starts a bash expansion. */
export const bash = (parts: TemplateStringsArray, ...values: readonly (string | number)[]): string =>
  String.raw(parts, ...values).replaceAll('\\${', '${');
