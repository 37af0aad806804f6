// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings hold bash
/**
 * Generates a bash script from a seed, using the stub commands `c0` to `c9` and every construct that can hide a
 * command.
 */
export function generateScript(seed: number): string {
  const roll = createRandomInt(seed);
  return generateList({ roll, depth: 3, quoted: false });
}

type RandomInt = (sides: number) => number;

interface Context {
  readonly roll: RandomInt;
  readonly depth: number;
}

type QuotingContext = Context & { readonly quoted: boolean };

/** Seeded random number generator (mulberry32). */
export function createRandomInt(seed: number): RandomInt {
  let state = seed;
  return (sides) => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) % sides;
  };
}

const pick = <T>({ roll }: Context, choices: readonly T[]): T => choices[roll(choices.length)] as T;
const descend = <C extends Context>(context: C): C => ({ ...context, depth: context.depth - 1 });
const stub = (context: Context): string => `c${context.roll(10)}`;

function generateList(context: QuotingContext): string {
  const count = 1 + context.roll(3);
  const parts = Array.from({ length: count }, () => generateStatement(context));
  return parts.join(pick(context, ['; ', ' && ', ' || ', '\n', '; ', ' | ']));
}

function generateStatement(context: QuotingContext): string {
  if (context.depth <= 0) return generateSimpleCommand(context);
  const c = descend(context);
  const choices: (() => string)[] = [
    () => generateSimpleCommand(c),
    () => generateSimpleCommand(c),
    () => generateWrapperCommand(c),
    () => generateWrapperCommand(c),
    () => `${generateSimpleCommand(c)} | ${generateSimpleCommand(c)}`,
    () => `( ${generateList(c)} )`,
    () => `{ ${generateList(c)}; }`,
    () => `! ${generateSimpleCommand(c)}`,
    () => `time ${generateSimpleCommand(c)}`,
    () =>
      `if ${generateList(c)}; then ${generateList(c)}; elif ${generateSimpleCommand(c)}; then ${generateList(c)}; else ${generateList(c)}; fi`,
    () => `for v in ${generateWords(c)}; do ${generateList(c)}; done`,
    () => `for x in ${pick(c, ['1 two', '{1..3}', 'a{b,c}', '-n "$x"'])}; do ${generateList(c)}; done`,
    () => `while ${generateSimpleCommand(c)}; do ${generateList(c)}; break; done`,
    () => `until ${generateSimpleCommand(c)}; do ${generateList(c)}; break; done`,
    () => `case ${generateWord(c)} in x|a*) ${generateList(c)} ;; *) ${generateList(c)} ;; esac`,
    () => `[[ ${generateWord(c)} == ${generateWord(c)} ]] && ${generateSimpleCommand(c)}`,
    () => `[ "$x" = ${generateWord(c)} ] ; ${generateSimpleCommand(c)}`,
    () => `x=${generateWord(c)}; ${generateList(c)}`,
    () => `x=${pickDoubleEvalString(c)}; ${generateSimpleCommand(c)} "$x" $x`,
    () => `while read -r l; do ${generateSimpleCommand(c)} "$l"; done < <(${generateSimpleCommand(c)})`,
    () => `${generateSimpleCommand(c)} <<EOF\nbody $(${generateSimpleCommand(c)})\nEOF\n${generateSimpleCommand(c)}`,
    () => `${generateSimpleCommand(c)} <<'EOF'\nbody $(c9 hidden)\nEOF\n${generateSimpleCommand(c)}`,
    () => `${generateSimpleCommand(c)} <<< ${generateWord(c)}`,
    () => `${generateSimpleCommand(c)} &\nwait $!`,
    () => `trap '${stub(c)} trapped' EXIT; ${generateSimpleCommand(c)}`,
    () => `${generateSimpleCommand(c)} > out.txt 2>&1`,
    () => `f${c.roll(1_000_000)}() { ${generateSimpleCommand(c)}; }`,
  ];
  return pick(context, choices)();
}

function generateSimpleCommand(context: QuotingContext): string {
  const assign = context.roll(6) === 0 ? `LC_ALL=${pick(context, ['C', '"C"', "'C'"])} ` : '';
  return `${assign}${stub(context)} ${generateWords(context)}`.trimEnd();
}

/** Generates a script without quotes, so that it can be wrapped in single quotes. */
const generateUnquotedScript = (context: Context): string =>
  Array.from({ length: 1 + context.roll(2) }, () => `${stub(context)} in${context.roll(9)} $x`).join(
    pick(context, ['; ', ' && ', ' | ']),
  );

function generateWrapperCommand(context: QuotingContext): string {
  const inner = `${stub(context)} ${generateWords(context)}`;
  const choices = [
    () => `sh -c '${generateUnquotedScript(context)}'`,
    () => `bash -c '${generateUnquotedScript(context)}' zero one`,
    () => `bash --norc -ec "${generateUnquotedScript({ ...context }).replace(/\$/g, '\\$')}"`,
    () => `env ${inner}`,
    () => `env LC_ALL=C timeout 5 ${inner}`,
    () => `timeout -k 1 5 ${inner}`,
    () => `nohup nice -n 1 ${inner}`,
    () => `command ${inner}`,
    () => `(exec ${inner})`,
    () => `(exec -a other ${inner})`,
    () => `eval '${generateUnquotedScript(context)}'`,
    () => `eval ${stub(context)} plain`,
    () => `printf 'p q\\nr' | xargs -n1 ${stub(context)} given`,
    () => `printf 'p q\\nr\\n' | xargs -I{} ${stub(context)} 'x{}y' z`,
    () => `sh -c "sh -c '${generateUnquotedScript(context).replace(/\$/g, '\\\\\\$')}'"`,
    () => `find . -maxdepth 0 -exec ${stub(context)} {} \\;`,
    () => `trap '${generateUnquotedScript(context)}' USR1; kill -USR1 $$`,
  ];
  return pick(context, choices)();
}

const generateWords = (context: QuotingContext): string =>
  Array.from({ length: context.roll(4) }, () => generateWord(context)).join(' ');

function generateWord(context: QuotingContext): string {
  const choices: (() => string)[] = [
    () => `w${context.roll(9)}`,
    () => `'s q${context.roll(9)}'`,
    () => `"d q${context.roll(9)}"`,
    () => `e\\ s`,
    () => `m"i"x'e'd`,
    () => `$'\\x61\\tb'`,
    () => '$x',
    () => '"$x"',
    () => `"\${x:-default}"`,
    () => `\${#x}`,
    () => `"\${x#a}"`,
    () => `{l,r}${context.roll(9)}`,
    () => `{1..3}`,
    () => `$((1 + ${context.roll(9)}))`,
    () => '~',
    () => '*.nothing',
    () => '/e*c',
    () => '""',
    () => '-- -x',
    () => `'$(c9 hidden)'`,
    () => pickDoubleEvalString(context),
  ];
  if (context.depth > 0) {
    const c = descend(context);
    choices.push(
      () => `$(${generateList(c)})`,
      () => `"$(${generateSimpleCommand(c)})"`,
      () => `\`${stub(c)} back\``,
      () => `\${y:-$(${generateSimpleCommand(c)})}`,
      () => `"\${y:=$(${stub(c)})}"`,
      () => `<(${generateSimpleCommand(c)})`,
      () => `"a\${y:+$(${stub(c)})}b"`,
    );
  }
  return pick(context, choices)();
}

/** Picks a string that bash would execute if it were evaluated a second time. */
const pickDoubleEvalString = (context: Context): string =>
  pick(context, [
    `'a[$(c9 evaluated)]'`,
    `'$(c9 evaluated)'`,
    `'\`c9 evaluated\`'`,
    `'; c9 evaluated'`,
    `'x() { c9 evaluated; }'`,
  ]);
