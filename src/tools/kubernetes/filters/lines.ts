import { type Arguments, type Filter, holdLines, mapLines, refuse } from './stage.js';

export const takeLast = (count: number): Filter => ({
  async *run(lines) {
    yield* await holdLines(lines, count);
  },
});

/** Counts characters, so that none is cut in two. */
export const takeChars = (count: number): Filter => ({
  async *run(lines) {
    let left = count;
    for await (const line of lines) {
      yield line.slice(0, left);
      left -= line.length + 1;
      if (left <= 0) return;
    }
  },
});

export function buildHead({ getCount }: Arguments): Filter {
  const [chars, count] = [getCount('c'), getCount('n') ?? getCount('#') ?? 10];
  if (chars !== undefined) return takeChars(chars);
  return {
    async *run(lines) {
      let left = count;
      for await (const line of lines) {
        if (left > 0) yield line;
        if (--left <= 0) return;
      }
    },
  };
}

export function buildTail({ getAll, getCount }: Arguments): Filter {
  const count = getCount('n') ?? getCount('#') ?? 10;
  return getAll('n').at(-1)?.startsWith('+')
    ? mapLines((line, number) => (number >= count ? [line] : []))
    : takeLast(count);
}

export const buildWc = ({ has }: Arguments): Filter => ({
  async *run(lines) {
    const counts = { l: 0, w: 0, c: 0 };
    for await (const line of lines) {
      counts.l += 1;
      counts.w += line.match(/\S+/g)?.length ?? 0;
      counts.c += Buffer.byteLength(line) + 1;
    }
    const asked = Object.entries(counts).filter(([flag]) => has(flag));
    yield (asked.length > 0 ? asked.map(([, count]) => count) : Object.values(counts)).join(' ');
  },
});

export function buildSort({ has, getAll }: Arguments): Filter {
  const [[separator], [key = '1', another]] = [getAll('t'), getAll('k')];
  const [, from, to] = /^(\d+)[nrhgbV]*(?:,(\d+)[nrhgbV]*)?$/.exec(key) ?? [];
  if (!from || another) refuse('sort takes one key here, as in `-k3` or `-k3,3n`');
  const is = (flag: string) => has(flag) || key.includes(flag);
  const getKey = (line: string): string | number => {
    const fields = separator ? line.split(separator) : (line.match(/\S+/g) ?? []);
    const text = fields.slice(Number(from) - 1, to ? Number(to) : undefined).join(' ');
    const unit = is('h') ? (/^[\d.]+([KMGT])/.exec(text)?.[1] ?? ' ') : ' ';
    if ([...'nhg'].some(is)) return (Number.parseFloat(text) || 0) * 1024 ** ' KMGT'.indexOf(unit);
    return is('V') ? text.replace(/\d+/g, (digits) => digits.padStart(20, '0')) : text;
  };
  const compare = (a: string | number, b: string | number) => Number(a > b) - Number(a < b);
  return {
    async *run(lines) {
      const rows = (await holdLines(lines)).map((line) => ({ line, key: getKey(line) }));
      rows.sort((a, b) => (compare(a.key, b.key) || compare(a.line, b.line)) * (is('r') ? -1 : 1));
      yield* rows.filter((row, at) => !has('u') || row.key !== rows[at - 1]?.key).map(({ line }) => line);
    },
  };
}

export function buildUniq({ has }: Arguments): Filter {
  const show = (line: string, count: number) =>
    count === 0 || (has('d') && count === 1) || (has('u') && count > 1)
      ? []
      : [has('c') ? `${String(count).padStart(7)} ${line}` : line];
  return {
    async *run(lines) {
      let [last, count] = ['', 0];
      for await (const line of lines) {
        if (line !== last) yield* show(last, count);
        [last, count] = [line, line === last ? count + 1 : 1];
      }
      yield* show(last, count);
    },
  };
}

export function buildCut({ has, getAll }: Arguments): Filter {
  const [[list = ''], [separator = '\t']] = [[...getAll('f'), ...getAll('c')], getAll('d')];
  const ranges = list.split(',').map((part) => {
    const [, from, dash, to] =
      /^(?=.*\d)(\d*)(-?)(\d*)$/.exec(part) ?? refuse('cut takes -f or -c with a list such as 1,3-5');
    return [Number(from), dash ? Number(to || Infinity) : Number(from)] as const;
  });
  const isListed = (_: string, at: number) => ranges.some(([from, to]) => at + 1 >= from && at + 1 <= to);
  const between = has('c') ? '' : separator;
  return mapLines((line) => [line.includes(between) ? line.split(between).filter(isListed).join(between) : line]);
}

export function buildTr({ has, operands }: Arguments): Filter {
  const [from = '', to = has('d') ? '' : from, ...more] = operands.map((set) =>
    set
      .replace(/^\[\[?:(space|blank):\]\]?$/, ' \t')
      .replaceAll('\\n', '\n')
      .replaceAll('\\t', '\t'),
  );
  if (more.length > 0 || /.-.|\[:|\n/s.test(from) || /.-.|\[:/s.test(to))
    refuse('tr takes plain characters here, and cannot join lines');
  const translate = (one: string) => (from.includes(one) ? (to[from.indexOf(one)] ?? to.at(-1) ?? '') : one);
  return mapLines((line) =>
    [...line]
      .map(translate)
      .filter((one, at, all) => !(has('s') && to.includes(one) && one === all[at - 1]))
      .join('')
      .split('\n'),
  );
}
