import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { parse } from 'yaml';
import { connectClient } from '../app/client/connection.js';
import { type LabTickets, openLabTickets } from '../app/eval/tickets.js';
import { readInstance } from '../app/instance/process/instance.js';
import { pollUntil } from '../chaos/poll-until.js';
import { getSshConfigPath, USER } from '../lab/machines/access.js';
import { listNodesWithSnapshots } from '../src/drift/snapshot/store.js';
import { openHomeStore } from '../src/evidence/home.js';
import { packageRoot } from '../src/util/package-root.js';
import { serveScriptedModel } from './compare/scripted-model.js';
import { findDeepestFile, type PackageHost, startPackageHosts } from './packages/hosts.js';
import { listHalf, type Package } from './packages/sample.js';

/*
 * Tries Medic on half of thirty Debian server packages, as they are installed, on real hosts. It needs root.
 *
 *     node dist/bench/packages.js first|second
 *
 * `medic init` drafts the services, and `medic up` watches them with a mock model. Then, for one package on each host at
 * a time, a line is added to its most deeply nested configuration file, and its processes are killed until it has a
 * ticket. It fails unless every package meets the four criteria:
 *
 *     drafted   `init` wrote a service for its unit.
 *     quiet     That service opened no ticket before the first kill.
 *     noticed   The kill opened one about its process or its port.
 *     shown     The first request to the model about that ticket has the file's path, and the line as a difference.
 *
 * The draft, the output of `init` and `doctor`, Medic's home and the requests are kept in the folder that it prints.
 */

const CRITERIA = ['drafted', 'quiet', 'noticed', 'shown'] as const;
const HEALTHY_MS = 120_000;
const POLLING = { withinMs: 120_000, everyMs: 2_000 };

interface DraftedService {
  readonly name: string;
  readonly unit?: string;
  readonly operations?: { readonly validate?: { readonly run: string } };
}

interface Trial {
  readonly host: PackageHost;
  readonly installed: Package;
  readonly service: DraftedService;
  readonly tickets: LabTickets;
}

const half = process.argv[2];
if (half !== 'first' && half !== 'second') throw new Error('Name the half to run: first or second.');
const dir = mkdtempSync(join(tmpdir(), 'medic-packages-'));
const [home, config] = [join(dir, 'home'), join(dir, 'medic.yaml')];
console.error(`keeping the files in ${dir}`);

const requests: { readonly ticket: string | undefined; readonly text: string }[] = [];
const model = await serveScriptedModel((text) => {
  requests.push({ ticket: model.requests.at(-1)?.ticket, text });
  return { name: 'escalate', input: { why: 'The mock model only records requests.' } };
});

function runMedic(command: string, ...args: string[]) {
  const env = { ANTHROPIC_BASE_URL: model.url, ANTHROPIC_API_KEY: 'scripted-model-key', MEDIC_HOME: home };
  const [stdout, stderr] = [{ file: join(dir, `${command}.out`) }, { file: join(dir, `${command}.err`) }];
  const options = {
    cwd: dir,
    env,
    stdin: 'ignore',
    stdout,
    stderr,
    reject: false,
    forceKillAfterDelay: false,
  } as const;
  return execa(join(packageRoot(), 'medic'), [command, ...args], options);
}

async function draftServices(hosts: readonly PackageHost[]): Promise<readonly DraftedService[]> {
  await Promise.all(hosts.map((host) => host.run('timeout 120 systemctl is-system-running --wait || true')));
  const targets = hosts.flatMap(({ name }) => ['--host', `${USER}@${name}`]);
  await runMedic(
    'init',
    ...targets,
    '--ssh-config',
    getSshConfigPath(dir),
    '--access',
    'repair',
    '--identity',
    join(dir, 'key'),
  );
  const { stdout } = await runMedic('access');
  // A pack's set-up fails if it installs a package, because there is no route out.
  for (const host of hosts)
    await host
      .run(`(${stdout}\n) >&2`, host.name)
      .catch(() => console.error(`the access script failed on ${host.name}`));
  await runMedic('doctor');
  return parse(readFileSync(config, 'utf8')).services;
}

async function watchHealthy(services: readonly DraftedService[]): Promise<void> {
  const waitForSnapshot = async ({ name }: DraftedService) => {
    const read = async () => (await listNodesWithSnapshots(openHomeStore(home), name))[0];
    if (!(await pollUntil(read, Boolean, { ...POLLING, withinMs: 2 * HEALTHY_MS })))
      console.error(`${name} has no healthy snapshot`);
  };
  await Promise.all([sleep(HEALTHY_MS), ...services.map(waitForSnapshot)]);
}

async function editAndKill(trial: Trial) {
  const { host, installed, service, tickets } = trial;
  const file = await findDeepestFile(host, installed);
  const word = `edited_${installed.name.replaceAll('-', '_')}`;
  // A unit that is started on demand has to run before it can be killed.
  await host.run(
    'systemctl start "$1"; cp -a "$2" /root/saved; printf "\\n%s {\\n" "$3" >> "$2"',
    installed.unit,
    file,
    word,
  );
  const validate = service.operations?.validate?.run;
  const validator =
    validate && (await host.run(`(${validate}) &> /dev/null && echo accepts the edit || echo rejects the edit`));
  const from = requests.length;
  const ticket = await pollUntil(() => killAndFindTicket(trial), Boolean, POLLING);
  const findRequest = async () => {
    // A new ticket has its number shortly before it answers.
    const lead = ticket && (await tickets.repository.status(ticket).catch(() => null))?.effectOf;
    return requests.slice(from).find((one) => one.ticket === ticket || (lead && one.ticket === lead))?.text;
  };
  const request = ticket && (await pollUntil(findRequest, Boolean, POLLING));
  if (request) writeFileSync(join(dir, `${installed.name}.request`), request);
  await host
    .run('cp -a /root/saved "$2"; systemctl reset-failed "$1"; systemctl restart "$1"', installed.unit, file)
    .catch(console.error);
  const hasPath = request?.includes(file) ?? false;
  const shown = hasPath && new RegExp(`\\+ *${word}`).test(request ?? '');
  return { noticed: Boolean(ticket), shown, file, hasRequest: Boolean(request), hasPath, validator };
}

/** One kill is not enough, because systemd restarts some of the units at once. */
async function killAndFindTicket({ host, installed, tickets }: Trial) {
  await host.run('systemctl kill --signal=KILL "$1" || true', installed.unit);
  const open = (await tickets.readDispatcher().catch(() => null))?.tickets;
  return open?.find(({ active }) =>
    active.some(({ invariant }) => ['process-running', 'port-open'].includes(invariant)),
  )?.id;
}

async function measure(hosts: readonly PackageHost[], services: readonly DraftedService[]) {
  await watchHealthy(services);
  const { client, connection } = await connectClient({ ...readInstance({ home }), withinMs: 30_000 });
  const falseTickets: { readonly subject: string; readonly symptom: string }[] = [];
  for (const { name } of services) {
    const { listIds, repository } = openLabTickets({ client, home }, name);
    for (const id of await listIds())
      falseTickets.push({ subject: name, symptom: await repository.status(id).then(({ symptom }) => symptom, String) });
  }
  const packages: ({ name: string } & Partial<Record<(typeof CRITERIA)[number], boolean>>)[] = [];
  const tryHost = async (host: PackageHost) => {
    for (const installed of host.packages) {
      const service = services.find(({ unit }) => unit === installed.unit);
      const result = service && {
        quiet: falseTickets.every(({ subject }) => subject !== service.name),
        ...(await editAndKill({
          host,
          installed,
          service,
          tickets: openLabTickets({ client, home }, service.name),
        }).catch((error: unknown) => ({ error: String(error) }))),
      };
      packages.push({ name: installed.name, drafted: Boolean(service), ...result });
      console.error(JSON.stringify(packages.at(-1)));
    }
  };
  await Promise.all(hosts.map(tryHost));
  await connection.close();
  const totals = Object.fromEntries(CRITERIA.map((key) => [key, packages.filter((one) => one[key]).length]));
  return { totals, falseTickets, packages };
}

const { hosts, stop } = await startPackageHosts(dir, listHalf(half));
try {
  const services = await draftServices(hosts);
  const up = runMedic('up');
  const result = await measure(hosts, services).finally(async () => {
    up.kill();
    await up;
  });
  process.stdout.write(`${JSON.stringify({ bench: 'packages', half, ...result }, undefined, 2)}\n`);
  if (Object.values(result.totals).some((count) => count < result.packages.length)) process.exitCode = 1;
} finally {
  model.close();
  await stop();
}
