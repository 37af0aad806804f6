/** Write `#{name}` for bash's `${name}`, which TypeScript would otherwise interpolate. */
export const bash = (strings: TemplateStringsArray, ...values: readonly string[]): string =>
  String.raw(strings, ...values).replaceAll('#{', '${');
