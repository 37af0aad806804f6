import { describe, expect, it } from '@jest/globals';
import { toCanonicalJson } from '../../../../src/domain/canonical.js';
import { type Alert, groupAlertsBySubject } from '../../../../src/domain/dispatch/alert.js';

const AT = '2026-12-01T00:00:00.000Z';
const NODES = new Map([
  ['prod-east', (address: string) => (address === '10.0.1.4:20180' ? 'kv-1:20160' : null)],
  ['prod-west', () => null],
]);
const ONE = new Map([['tikv', (address: string) => (address.startsWith('10.0.1.4') ? 'kv-1:20160' : null)]]);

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
  message: 'alert TiKV_down: it is down',
  fingerprint: 'prod-east:alert:TiKV_down:kv-1:20160',
  since: AT,
};

describe('alerts', () => {
  it('become violations on the node that they name, with a Medic fingerprint', () => {
    const given = alert({ cluster: 'prod-east', instance: '10.0.1.4:20180', level: 'emergency' });
    expect(groupAlertsBySubject([given], NODES).reports).toEqual([
      { subject: 'prod-east', firing: [{ key: given.key, violation }], over: [] },
    ]);
  });

  it('default to the only subject unless they name another, and have no target if the node is unknown', () => {
    const { reports } = groupAlertsBySubject([alert({ instance: 'elsewhere:9100', cluster: 'lab-7' })], ONE);
    expect(reports[0]).toMatchObject({
      subject: 'tikv',
      firing: [{ violation: { target: null, fingerprint: 'tikv:alert:TiKV_down:elsewhere:9100', severity: 'medium' } }],
    });
    expect(groupAlertsBySubject([alert({ medic_subject: 'other' })], ONE)).toEqual({
      reports: [],
      ignored: [{ alert: 'TiKV_down', why: 'the alert matches no subject; known subjects: tikv' }],
    });
    expect(groupAlertsBySubject([alert({})], NODES).ignored).toEqual([
      { alert: 'TiKV_down', why: 'the alert matches no subject; known subjects: prod-east, prod-west' },
    ]);
  });

  it('open no ticket when informational, but are still processed when they resolve', () => {
    const info = alert({ severity: 'info' });
    expect(groupAlertsBySubject([info], ONE)).toMatchObject({
      reports: [],
      ignored: [{ why: "the alert's severity is only informational" }],
    });
    expect(groupAlertsBySubject([{ ...info, status: 'resolved' }], ONE).reports[0]).toMatchObject({
      firing: [],
      over: [{ fingerprint: 'tikv:alert:TiKV_down:-' }],
    });
  });
});
