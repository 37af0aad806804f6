import { describe, expect, it } from '@jest/globals';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { getLoadError, withFile } from '../../src/config/config-file.js';

const TEXT = `version: 1
subjects:
  - name: prod-east
    type: tikv
    environment: production
    autonomy: ask
    pd:
      endpoints: [https://10.0.1.4:2379, https://10.0.1.5:2379/]
      tls:
        ca: { file: /etc/medic/ca.pem }
        cert: { file: /etc/medic/medic.pem }
        key: { env: MEDIC_PD_KEY }
        serverName: pd.prod.example.com
      token: { env: MEDIC_PD_TOKEN }
    hosts:
      - name: kv-1
        address: 10.0.1.4
        transport: ssh
        services: [tikv-20160, pd-2379]
  - { name: staging, type: tikv, environment: staging, pd: { endpoints: [http://10.9.0.4:2379] } }
`;
const getConfigError = (text: string) => getLoadError('medic.yaml', text, loadMedicConfig);

describe('services in medic.yaml', () => {
  it('define clusters with PD endpoints, TLS and hosts, and default to observe-only', () =>
    withFile('medic.yaml', TEXT, async (path) => {
      const [east, staging] = (await loadMedicConfig(path)).subjects;
      expect(east).toEqual({
        name: 'prod-east',
        type: 'tikv',
        environment: 'production',
        autonomy: 'ask',
        pd: {
          endpoints: ['https://10.0.1.4:2379', 'https://10.0.1.5:2379'],
          tls: {
            ca: { file: '/etc/medic/ca.pem' },
            cert: { file: '/etc/medic/medic.pem' },
            key: { env: 'MEDIC_PD_KEY' },
            serverName: 'pd.prod.example.com',
          },
          token: { env: 'MEDIC_PD_TOKEN' },
        },
        hosts: [
          { name: 'kv-1', address: '10.0.1.4', transport: 'ssh', services: ['tikv-20160', 'pd-2379'], sudo: false },
        ],
      });
      expect(staging).toMatchObject({ name: 'staging', autonomy: 'observe', hosts: [] });
    }));

  it('may be omitted, in which case Medic uses the lab in its home directory', () =>
    withFile('medic.yaml', 'version: 1\n', async (path) => expect((await loadMedicConfig(path)).subjects).toEqual([])));

  it.each([
    [
      'autonomy: ask',
      'autonmy: ask',
      'medic.yaml:6:5  `autonmy` is not a setting of a service. Did you mean `autonomy`?',
    ],
    [
      'autonomy: ask',
      'autonomy: full',
      'medic.yaml:6:15  `subjects[0].autonomy` must be one of `observe`, `ask`, `playbooks`, not `full`.',
    ],
    [
      'autonomy: ask',
      'autonomy: playbooks',
      'medic.yaml:6:15  `subjects[0].autonomy` requires a `policy` that lists the actions that may run without approval, not `playbooks`.',
    ],
    [
      'environment: production',
      'environment: lab',
      'medic.yaml:5:18  `subjects[0].environment` is reserved for labs that Medic creates, not `lab`.',
    ],
    [
      'https://10.0.1.4:2379, ',
      'http://10.0.1.4:2379, ',
      'medic.yaml:8:19  `subjects[0].pd.endpoints[0]` must start with `https:` because `tls` is set, not `http://10.0.1.4:2379`.',
    ],
    [
      'https://10.0.1.4:2379, ',
      'https://ana:pw@10.0.1.4:2379, ',
      'medic.yaml:8:19  `subjects[0].pd.endpoints[0]` must be an address like `https://10.0.1.4:2379`, not `https://***@10.0.1.4:2379`.',
    ],
    [
      '        cert: { file: /etc/medic/medic.pem }\n',
      '',
      'medic.yaml:10:9  `subjects[0].pd.tls` needs `cert` and `key` together.',
    ],
    [
      'endpoints: [http://10.9.0.4:2379]',
      'endpoints: [http://10.9.0.4:2379], token: { env: T }',
      'medic.yaml:20:74  `subjects[1].pd.endpoints[0]` must start with `https:`, or `token` would be sent unencrypted, not `http://10.9.0.4:2379`.',
    ],
    ['name: staging', 'name: prod-east', 'medic.yaml:20:13  `subjects[1].name` must be unique, not `prod-east`.'],
    [
      'transport: ssh',
      'transport: telnet',
      'medic.yaml:18:20  `subjects[0].hosts[0].transport` must be one of `none`, `local`, `ssh`, not `telnet`.',
    ],
    [
      'transport: ssh',
      'transport: ssh\n        systemd: user\n        containers: podman',
      'medic.yaml:20:21  `subjects[0].hosts[0].containers` cannot be combined with `systemd`: a host runs its services with one or the other.',
    ],
    [
      'address: 10.0.1.4',
      'address: -oProxyCommand=x',
      'medic.yaml:17:18  `subjects[0].hosts[0].address` must be a host name or an IP address, not `-oProxyCommand=x`.',
    ],
    [
      'key: { env: MEDIC_PD_KEY }',
      'key: "-----BEGIN PRIVATE KEY-----"',
      'medic.yaml:12:14  `subjects[0].pd.tls.key` must be a mapping.',
    ],
  ])('are rejected with the location of the error: %s', async (right, wrong, line) => {
    expect((await getConfigError(TEXT.replace(right, wrong))).lines).toEqual([line]);
  });
});
