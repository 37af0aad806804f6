import { describe, expect, it } from '@jest/globals';
import { listComposeContainers } from '../../../app/cli/compose-containers.js';
import { keepNewServices } from '../../../app/cli/init-compose.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { renderMedicConfig } from '../../../src/config/render-config.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { type ComposeContainer, draftFromCompose } from '../../../subjects/shared/compose-drafts.js';

const container = (service: string, command: string, more: Partial<ComposeContainer> = {}): ComposeContainer => ({
  ...{ name: `shop-${service}-1`, project: 'shop', service, image: 'shop/app:1', command },
  ...{ ports: [], publishedPorts: [], listeningPorts: [], isFinished: false, hasOwnNetwork: true, needs: [], ...more },
});

function draft(containers: readonly ComposeContainer[], sudo = false) {
  const { subjects, skipped } = draftFromCompose(containers, { name: 'shop', sudo });
  const text = renderMedicConfig({ subjects });
  return { text, skipped, subjects: parseMedicConfig({ path: '/etc/medic.yaml', text }).subjects };
}

describe('the draft medic.yaml for a Compose project', () => {
  it('uses the addresses that PD and the stores advertise, or else their service names', () => {
    const { subjects } = draft(
      [
        container('pd', '/pd-server --client-urls=http://0.0.0.0:2479 --advertise-client-urls=http://meta:2479'),
        container('pd_b', '/entrypoint.sh --config /pd.toml', { image: 'registry.example.com:5000/pingcap/pd:v8.5' }),
        container('kv', 'sh -c exec /tikv-server --addr 0.0.0.0:20160 --advertise-addr 172.30.0.9:20160 --pd=pd:2379'),
      ],
      true,
    );
    expect(subjects).toMatchObject([
      {
        name: 'shop',
        pd: { endpoints: ['http://meta:2479', 'http://pd_b:2379'] },
        hosts: [
          { name: 'pd', address: 'meta', container: 'shop-pd-1', containers: 'docker', sudo: true },
          { name: 'pd-b', address: 'pd_b' },
          { name: 'kv', address: '172.30.0.9' },
        ],
      },
    ]);
  });

  it.each([
    [['redis'], ['shop-redis', 'shop-web', 'blog-redis', 'blog-web']],
    [
      ['redis', 'replica'],
      ['shop-redis', 'shop-web', 'blog-web'],
    ],
  ])('never lets two projects with the services %j share an address', (servers, names) => {
    const drafts = ['shop', 'blog', 'shop'].flatMap((project) => {
      const containers = [...servers, 'web'].map((service) =>
        container(service, service === 'web' ? 'nginx' : 'redis-server', { project, name: `${project}-${service}-1` }),
      );
      return draftFromCompose(containers, { name: project, sudo: false }).subjects;
    });
    const reasons: string[] = [];
    const text = renderMedicConfig({ subjects: keepNewServices(drafts, [], { err: (line) => reasons.push(line) }) });
    expect(parseMedicConfig({ path: '/etc/medic.yaml', text }).subjects.map(({ name }) => name)).toEqual(names);
    expect(reasons).toHaveLength(drafts.length - names.length);
  });

  it('distinguishes servers, Sentinels and other services, and copies no password', () => {
    const { subjects, text } = draft([
      container('cache', 'docker-entrypoint.sh --port 7000 --requirepass hunter2', { image: 'redis:7' }),
      container('watch', 'redis-server /s.conf --sentinel'),
      container('web', 'nginx', { ports: [80], listeningPorts: [80] }),
      container('web', 'nginx', { ports: [80], name: 'shop-web-2' }),
      container('queue', 'rabbitmq-server', { ports: [4369, 5672] }),
    ]);
    expect(subjects).toMatchObject([
      { name: 'shop-redis', redis: { endpoints: ['cache:7000', 'watch:26379'] } },
      { name: 'shop-web', port: 80, hosts: [{ name: 'web-1', address: 'shop-web-1' }, { name: 'web-2' }] },
      { name: 'shop-queue' },
    ]);
    expect(subjects[2]).not.toHaveProperty('port');
    expect(text).not.toContain('hunter2');
  });

  it('says which containers it leaves out', () => {
    const { subjects, skipped } = draft([
      container('web', 'nginx'),
      container('migrate', 'migrate', { isFinished: true }),
      container('agent', '/pd-server', { hasOwnNetwork: false }),
      container('kv', '/tikv-server --pd=elsewhere:2379'),
    ]);
    expect(subjects).toHaveLength(1);
    expect(skipped.map((line) => line.split(':')[0])).toEqual(['shop-migrate-1', 'shop-agent-1', 'shop-kv-1']);
  });

  const append = (containers: readonly ComposeContainer[], before: readonly ComposeContainer[]) => {
    const drafts = (list: typeof before) => draftFromCompose(list, { name: 'shop', sudo: false }).subjects;
    const added = keepNewServices(drafts(containers), draft(before).subjects, { err: () => {} });
    const text = renderMedicConfig({ subjects: [...drafts(before), ...added] });
    return parseMedicConfig({ path: '/etc/medic.yaml', text }).subjects;
  };

  it('watches a container without its own network from the machine, once', () => {
    const all = ['app', 'redis-server'].map((name) => container(name, name, { hasOwnNetwork: false }));
    expect(append(all, all.slice(0, 1))).toMatchObject(
      all.map(({ name }) => ({
        nodes: [{ container: name }],
        hosts: [{ address: 'localhost', containers: 'docker' }],
      })),
    );
  });

  it('drafts dependencies that survive renaming and leaving out, and form no cycle', () => {
    const others = ['web', 'db'].map((name) => container(name, 'app', { name }));
    const subjects = append(
      [
        container('main', 'redis-server'),
        container('replica', 'redis-server', { needs: ['shop-main-1', 'shop-web-1'] }),
        container('job', 'job', { isFinished: true }),
        container('web', 'app', { needs: ['shop-main-1', 'shop-job-1', 'db'] }),
      ],
      others,
    );
    expect(subjects.slice(2).map(({ dependsOn }) => dependsOn)).toEqual([['shop-web-2'], ['shop-db']]);
  });

  it.each([
    ['web', 'tracker-self-hosted-web'],
    ['stream_consumer_replays', 'tracker-self-stream-consumer-replays'],
    ['stream-subscription-consumer-events', 'stream-subscription-consumer-events'],
    ['query-subscription-consumer-generic-metrics-gauges', 'query-subsc-consu-generic-metrics-gauges'],
  ])('keeps the service %s recognisable in a long name', (service, name) => {
    const containers = [container(service, 'app'), container('db', 'app')];
    const text = renderMedicConfig(draftFromCompose(containers, { name: 'tracker-self-hosted', sudo: false }));
    expect(parseMedicConfig({ path: '/etc/medic.yaml', text }).subjects[0]?.name).toBe(name);
  });

  it('keeps long names unique', () => {
    const names = ['a', 'b'].map((end) => `${'long'.repeat(10)}-${end}`);
    expect(draft(names.map((name) => container(name, 'app'))).subjects).toHaveLength(2);
  });
});

describe('listing the containers of a Compose project', () => {
  const engine = (exitCode: number, output: string): Host => ({
    name: 'here',
    async run({ sink }) {
      sink?.(Buffer.from(output));
      return { ...EMPTY_OUTCOME, exitCode, head: output, bytes: output.length };
    },
  });

  it.each([
    ['only exposed', { '80/tcp': null }, [], undefined],
    ['published', { '80/tcp': [{ HostPort: '8080' }], '443/tcp': null }, [], 80],
    ['open', { '80/tcp': null, '443/tcp': null }, ['00000000:01BB', `${'0'.repeat(32)}:01BB`], 443],
    ['open only on loopback', { '80/tcp': null }, ['0100007F:0050', `${'0'.repeat(24)}01000000:0050`], undefined],
    ['one of two that are open', { '80/tcp': null, '443/tcp': null }, ['00000000:0050', '00000000:01BB'], undefined],
  ])('decides whether to monitor a port that is %s', async (_what, ports, sockets, expected) => {
    const inspected = {
      ...{ id: 'ab12', name: '/shop-web-1', labels: {}, image: 'app', path: 'app', args: null, ports },
      ...{ status: 'running', pid: 7, exitCode: 0, restart: 'no', network: 'shop_default' },
    };
    const replies = [
      'ab12\tshop\t/srv/compose.yaml',
      JSON.stringify(inspected),
      sockets.map((socket) => `/proc/7/net/tcp:   0: ${socket} 00000000:0000 0A`).join('\n'),
    ];
    const machine: Host = { name: 'here', run: (request) => engine(0, replies.shift() ?? '').run(request) };
    const { text } = draft(await listComposeContainers('shop', machine));
    expect(/^ +port: (\d+)/m.exec(text)?.[1]).toBe(expected?.toString());
  });

  it.each([
    ['an unknown project', engine(0, 'ab12\tblog\t/srv/compose.yaml\n'), /projects: blog/],
    ['a Docker that cannot be reached', engine(1, 'permission denied\n'), /permission denied/],
    ['too many containers', engine(0, 'ab12\tshop\t/srv/compose.yaml\n'.repeat(201)), /can discover at most 200/],
  ])('refuses %s', async (_what, machine, message) => {
    await expect(listComposeContainers('shop', machine)).rejects.toMatchObject({
      code: 'MEDIC_COMPOSE_UNREADABLE',
      message: expect.stringMatching(message),
    });
  });
});

describe('a host that is a container', () => {
  const parse = (...hosts: readonly object[]) => {
    const subjects = hosts.map((host, index) => ({
      ...{ name: `s${index}`, type: 'service', environment: 'production' },
      hosts: [{ name: 'web', address: 'web', transport: 'local', container: 'web-1', ...host }],
    }));
    return () => parseMedicConfig({ path: '/etc/medic.yaml', text: JSON.stringify({ version: 1, subjects }) });
  };

  it.each([
    ['other services', [{ services: ['db'] }], /cannot be combined with `services`/],
    ['SSH without the address of its machine', [{ transport: 'ssh' }], /needs `ssh.address`/],
    ['a name with a path', [{ container: '../web' }], /must be a container name/],
    ['the address of another container', [{}, { container: 'web-2' }], /already the address of the container web-1/],
  ])('cannot have %s', (_what, hosts, message) => {
    expect(parse(...hosts)).toThrow(message);
  });
});
