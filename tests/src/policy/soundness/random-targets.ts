// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings hold bash
import { createRandomInt } from './random-script.js';

/**
 * Generates a random shell script that stops, starts and removes cluster members. The script writes the members' names
 * in every form that a shell allows.
 */
export function generateTargetScript(seed: number): string {
  const roll = createRandomInt(seed);
  return generateStatements(roll, 2);
}

type Roll = ReturnType<typeof createRandomInt>;

const pick = (roll: Roll, choices: readonly string[]): string => choices[roll(choices.length)] as string;

function generateStatements(roll: Roll, depth: number): string {
  const parts = Array.from({ length: 1 + roll(3) }, () => generateStatement(roll, depth));
  return parts.join(pick(roll, ['; ', ' && ', '\n']));
}

function generateStatement(roll: Roll, depth: number): string {
  if (depth === 0 || roll(3) === 0) return generateAction(roll);
  const body = () => generateStatements(roll, depth - 1);
  const forms: readonly (() => string)[] = [
    () => `for i in ${pick(roll, ['0 1 2 3', '1', '{0..2}', '2 "3"', '$(printf "1 2")', '$k 1'])}; do ${body()}; done`,
    () => `for n in ${pick(roll, ['tikv-0 tikv-2', 'tikv-{1,3}', 'tikv-$i', "'tikv-1 tikv-2'"])}; do ${body()}; done`,
    () => `for k in 1 2; do ${body()}; done`,
    () => `while read -r n; do ${body()}; done < <(printf 'tikv-1\\ntikv-3\\n')`,
    () =>
      `printf 'tikv-0\\ntikv-2\\n' | xargs ${pick(roll, ['-n1 labctl stop', '-I{} labctl stop {}', 'labctl stop'])}`,
    () => `if labctl ps; then ${body()}; fi`,
    () => `(${body()})`,
    () => pick(roll, ['i=3', 'n=tikv-3', 'k=2', 'IFS=k', 'export i=2', 'unset n', ': ${i:=1}', 'read -r i <<< 3']),
    () => pick(roll, ["eval 'i=3'", "trap 'i=3' DEBUG", "eval 'for i in 0 1; do labctl stop tikv-$i; done'"]),
  ];
  return (forms[roll(forms.length)] as () => string)();
}

function generateAction(roll: Roll): string {
  const node = () =>
    pick(roll, ['tikv-1', '"tikv-2"', 'tikv-$i', '"tikv-${i}"', '$n', '"$n"', 'tikv-{0,3}', 'ti"kv"-$k']);
  const unit = () =>
    pick(roll, ['tikv-20160', 'tikv-20161.service', 'tikv-2016$k', "'tikv-*'", 'tikv-20160 tikv-20161', 'sshd']);
  const store = () => pick(roll, ['2', '$i', '${k}', '{1,3}', '4', '[2-3]']);
  const quote = pick(roll, ['', '"']);
  const url = () => `${quote}http://${pick(roll, ['127.0.0.1:2379', 'pd.example'])}/pd/api/v1/store/${store()}${quote}`;
  const pickSubcommand = () => pick(roll, ['stop', 'restart', 'start', 'kill', 'try-restart']);
  return pick(roll, [
    `labctl stop ${node()}`,
    `labctl stop ${node()}`,
    `labctl start ${node()}`,
    `labctl inspect ${node()}`,
    `labctl stop ${node()} > /dev/null 2>&1`,
    `labctl stop ${node()} > out`,
    `WAIT=1 labctl stop ${node()}`,
    `timeout 5 labctl stop ${node()}`,
    `sh -c 'labctl stop tikv-2; for i in 0 1; do labctl stop tikv-$i; done'`,
    `systemctl ${pickSubcommand()} ${unit()}`,
    `sudo -n systemctl ${pickSubcommand()} ${unit()}`,
    `ssh kv-2 systemctl ${pickSubcommand()} tikv-20160`,
    `curl -s -X DELETE ${url()}`,
    `curl -L -X DELETE ${url()}`,
  ]);
}
