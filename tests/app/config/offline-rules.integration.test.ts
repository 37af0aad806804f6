import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { getClassifierRules } from '../../../activities/subject-context.js';
import { withInquiry } from '../../../app/ask/inquiry.js';
import { loadOfflineRules } from '../../../app/config/offline-rules.js';
import { type ClassificationRules, classify } from '../../../src/policy/classify.js';
import { withHome } from '../../src/evidence/home.js';

const CONFIG = `version: 1
subjects:
  - name: web
    type: service
    environment: practice
    port: 80
    tools: { prometheus: { url: 'http://127.0.0.1:1' } }
    hosts: [{ name: web-1, address: 127.0.0.2, transport: none }]
`;

const EXPECTED = {
  'curl -sI http://127.0.0.2/orders': 'read',
  'curl -s http://localhost/nginx_status': 'read',
  'curl -s https://127.0.0.2/orders': 'mutate',
  'curl -s http://127.0.0.2:9999/orders': 'mutate',
  'curl -s -X POST http://127.0.0.2:9999/': 'mutate',
  'curl -s http://127.0.0.1:1/api/v1/query?query=up': 'read',
  'curl -s -X POST http://127.0.0.1:1/-/quit': 'forbidden',
  'ping -c 1 web-1': 'read',
  'ping -c 1 web-2': 'mutate',
};

const classifyAll = (rules: ClassificationRules) =>
  Object.fromEntries(
    Object.keys(EXPECTED).map((command) => [
      command,
      classify({ kind: 'shell', host: 'web-1', command: command.replace(/http\S+/, "'$&'") }, rules).worst.kind,
    ]),
  );

it('classifies commands in the same way for `policy explain` and for an open service', () =>
  withHome(async (home) => {
    const configFile = join(home, 'medic.yaml');
    writeFileSync(configFile, CONFIG);
    const offline = (await loadOfflineRules({ home, config: configFile }))('web-1').rules;
    const live = await withInquiry({ home, configFile, warn: () => {} }, async ({ subjectContexts }) =>
      classifyAll(getClassifierRules(subjectContexts.get('web')!, offline.self)),
    );
    expect({ offline: classifyAll(offline), live }).toEqual({ offline: EXPECTED, live: EXPECTED });
  }));
