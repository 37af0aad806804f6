import { describe, expect, it } from '@jest/globals';
import { toCanonicalJson } from '../../../../src/domain/canonical.js';
import { type Alert, groupAlertsBySubject } from '../../../../src/domain/dispatch/alert.js';
import { estateOf } from './alert-estate.js';

const AT = '2026-12-01T00:00:00.000Z';
const TIKV = {
  alertNames: /^TiKV_/,
  findNodeAt: (address: string) => (address.startsWith('10.0.1.4') ? 'kv-1:20160' : null),
};
const NODES = estateOf([
  ['prod-east', TIKV],
  ['prod-west', { ...TIKV, findNodeAt: () => null }],
]);
const SINGLE_SUBJECT = estateOf([['tikv', TIKV]]);

const alert = (labels: Record<string, string>, part: Partial<Alert> = {}): Alert => {
  const all = { alertname: 'TiKV_down', ...labels };
  return {
    key: toCanonicalJson(all),
    status: 'firing',
    labels: all,
    text: 'alert TiKV_down: it is down',
    since: AT,
    ...part,
  };
};

const violation = {
  invariant: 'alert:TiKV_down',
  target: 'kv-1:20160',
  severity: 'critical',
  message: 'alert TiKV_down: it is down (cluster=prod-east, 10.0.1.4:20180)',
  fingerprint: expect.stringMatching(/^prod-east:alert:TiKV_down:kv-1:20160 \w{16}$/),
  since: AT,
};

describe('alerts', () => {
  it('become violations on the node that they name, with a Medic fingerprint', () => {
    const given = alert({ cluster: 'prod-east', instance: '10.0.1.4:20180', level: 'emergency' });
    expect(groupAlertsBySubject([given], NODES).reports).toEqual([
      {
        subject: 'prod-east',
        firing: [{ key: given.key, violation: { ...violation, alert: { labels: given.labels } } }],
        over: [],
      },
    ]);
  });

  it('go to the only service of their type, and have no target if the node is unknown', () => {
    const { reports } = groupAlertsBySubject([alert({ instance: 'elsewhere:9100', cluster: 'lab-7' })], SINGLE_SUBJECT);
    expect(reports[0]).toMatchObject({
      subject: 'tikv',
      firing: [
        {
          violation: {
            target: null,
            fingerprint: expect.stringMatching(/^tikv:alert:TiKV_down:\w{16}$/),
            severity: 'medium',
          },
        },
      ],
    });
  });

  const WEB = { findNodeAt: (address: string) => (/^10\.0\.1\.[45]/.test(address) ? 'web-1' : null) };
  const MIXED = estateOf([...NODES.services, ['nginx', WEB]]);

  it.each([
    [{ alertname: 'NginxDown', instance: 'web-1:9113' }, SINGLE_SUBJECT, null],
    [{ alertname: 'HighLatency' }, SINGLE_SUBJECT, null],
    [{ medic_subject: 'other' }, SINGLE_SUBJECT, null],
    [{}, NODES, null],
    [{ alertname: 'DiskFull', instance: '10.0.1.4:9100' }, SINGLE_SUBJECT, 'tikv'],
    [{ instance: '10.0.1.4:20180' }, MIXED, 'prod-east'],
    [{ alertname: 'NginxDown', instance: '10.0.1.4:9113' }, MIXED, 'nginx'],
    [{ alertname: 'NGINX_down' }, MIXED, 'nginx'],
    [{ alertname: 'Down', job: 'nginx' }, MIXED, 'nginx'],
    [{ alertname: 'PostgreSQLDown' }, estateOf([['postgresql', {}]]), 'postgresql'],
    [{ alertname: 'ShopApiSlow' }, estateOf([['shop-api', {}]]), 'shop-api'],
    [{ alertname: 'Nginxish' }, MIXED, null],
    [{ alertname: 'DiskFull', instance: '10.0.1.5:9100' }, MIXED, 'nginx'],
    [{ alertname: 'DiskFull', instance: '10.0.1.4:9100' }, MIXED, null],
  ])('go to a service only if a label, node or name identifies one: %j', (labels, subjects, expected) => {
    const { reports } = groupAlertsBySubject([alert(labels)], subjects);
    expect(reports.map(({ subject }) => subject)).toEqual([expected ?? 'alerts.other']);
  });

  it('open no ticket when informational, but are still processed when they resolve', () => {
    const info = alert({ severity: 'info' });
    expect(groupAlertsBySubject([info], SINGLE_SUBJECT)).toMatchObject({
      reports: [],
      ignored: [{ why: "the alert's severity is only informational" }],
    });
    expect(groupAlertsBySubject([{ ...info, status: 'resolved' }], SINGLE_SUBJECT).reports[0]).toMatchObject({
      firing: [],
      over: [{ fingerprint: 'tikv:alert:TiKV_down:-' }],
    });
  });
});
