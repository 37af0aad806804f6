import { dirname, join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { getLoadError, withFile } from './config-file.js';

const TEXT = `version: 1
subjects:
  - name: staging
    type: tikv
    environment: staging
    pd: { endpoints: [http://10.9.0.4:2379] }
    hosts: [{ name: app-1, address: 10.9.0.4, transport: ssh }]
    source:
      repository: ./limiter.git
      within: services/limiter
      on: app-1
      running: cat /srv/limiter/REVISION
      deploy: /srv/bin/deploy limiter:{{revision}}
      configuration: [limits.yaml]
`;

describe('the source repository of a service', () => {
  it('defines a repository path relative to medic.yaml, and how to deploy a revision', () =>
    withFile('medic.yaml', TEXT, async (path) => {
      expect((await loadMedicConfig(path)).subjects[0]?.source).toEqual({
        repository: join(dirname(path), 'limiter.git'),
        within: 'services/limiter',
        on: 'app-1',
        running: 'cat /srv/limiter/REVISION',
        deploy: '/srv/bin/deploy limiter:{{revision}}',
        configuration: ['limits.yaml'],
        schema: [],
      });
    }));

  it.each([
    [
      'on: app-1',
      'on: app-2',
      '`subjects[0].source.on` must name an entry in `hosts` whose transport is `local` or `ssh`, not `app-2`',
    ],
    [
      'within: services/limiter',
      'within: /services',
      "`subjects[0].source.within` must be a path relative to the service's folder",
    ],
    [
      '[limits.yaml]',
      '[../x]',
      "`subjects[0].source.configuration[0]` must be a path relative to the service's folder",
    ],
    ['{{revision}}', 'main', '`subjects[0].source.deploy` must be a single command with `{{revision}}` as an argument'],
    ['/srv/bin/deploy', 'cd /srv && ./deploy', '`subjects[0].source.deploy` must be a single command with'],
    ['running: cat /srv/limiter/REVISION', 'runs: x', "`runs` is not a setting of a service's source section"],
  ])('is rejected when %s is changed to %s', async (from, to, expectedText) => {
    const { lines } = await getLoadError('medic.yaml', TEXT.replace(from, to), loadMedicConfig);
    expect(lines.join('\n')).toContain(expectedText);
  });
});
