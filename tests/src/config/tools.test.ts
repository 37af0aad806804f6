import { expect, it } from '@jest/globals';
import { parseMedicConfig } from '../../../app/config/medic.js';

const SUBJECT = `subjects: [{ name: east, type: redis, environment: production, redis: { endpoints: ['redis://10.0.1.9:6379'] }`;
const read = (text: string) => parseMedicConfig({ path: 'medic.yaml', text: `version: 1\n${text}` });

it('applies top-level tools to each service that does not override them', () => {
  const top = 'tools: { prometheus: { url: http://a:9090 }, alertmanager: { url: http://a:9093 } }';
  expect(read(`${top}\n${SUBJECT}, tools: { prometheus: { url: http://b:9090/prom } } }]`).subjects[0]?.tools).toEqual({
    prometheus: { url: 'http://b:9090/prom' },
    alertmanager: { url: 'http://a:9093' },
  });
  expect(read(top).warnings).toBeUndefined();
});

it.each([
  ['{ url: a:9090 }', '`tools.prometheus.url` must be a URL like `http://10.0.1.9:9090`'],
  ['{ url: http://a, token: { env: T } }', '`tools.prometheus.url` must begin with `https:` when a secret is sent'],
  ['{ url: "https://a/graph?g0.expr=up" }', 'ends before the `?`'],
  ['{ url: https://a, proxy: "http://u:p@b" }', 'without credentials (put the whole URL in a variable'],
  ['{ url: https://a, user: u }', 'needs `user` and `password` together'],
  ['{ adress: http://a }', '`adress` is not a setting of a Prometheus'],
])('rejects %s with the location of the error', (prometheus, expectedText) => {
  expect(() => read(`tools:\n  prometheus: ${prometheus}`)).toThrow(
    expect.objectContaining({ message: expect.stringContaining(expectedText) }),
  );
});

it.each(['https://u:hunter2@a', 'https://hunter2@a', 'https://u@b.c:x/#@hunter2@a', 'u:hunter2@a'])(
  'says where the credentials in %s belong, and does not repeat them',
  (url) => {
    const parse = () => read(`tools: { loki: { url: "${url}" } }`);
    expect(parse).toThrow(/`user: NAME` and `password: .*not `(https:..)?\*{3}@a`/);
  },
);
