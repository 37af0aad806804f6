import { expect, it } from '@jest/globals';
import { instant } from '../../../src/domain/ids.js';
import { parseJournal } from '../../../src/drift/recovery/journal.js';
import { Records } from '../../../src/drift/snapshot/records.js';

it.each([
  ['sudo', ' '],
  ['sudo-rs', '  '],
])("reports a start from a root shell a minute after Medic's own, with %s", (_, gap) => {
  const entry = (seconds: number, fields: object) => JSON.stringify({ __REALTIME_TIMESTAMP: seconds * 1e6, ...fields });
  const jobs = [11, 70].map((at) => entry(at, { UNIT: 'db.service', JOB_TYPE: 'start', JOB_RESULT: 'done' }));
  const sudo = entry(10, { MESSAGE: `medic :${gap}PWD=/ ; USER=root ; COMMAND=/usr/bin/systemctl start db` });
  const records = new Records(`out\0login\0medic\0out\0jobs\0${jobs.join('\n')}\0out\0sudo\0${sudo}\0`);
  const journal = parseJournal(records, 'db', { fromMs: 0, toMs: 100_000, offsetMs: 0 });
  expect(journal?.restarts).toMatchObject([{ at: instant(70_000), action: 'start' }]);
});
