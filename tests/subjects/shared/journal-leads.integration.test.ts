import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { runFilteredRead } from '../../../src/host/filtered-read.js';
import { createLocalHost } from '../../../src/host/local.js';
import { listLeads } from '../../../subjects/shared/implicit/leads.js';
import { createTemporaryFolder } from '../../app/instance/process/temporary.js';
import { violation } from '../../workflows/ticket-double.js';

/** Like systemd 252 with `--since`, it counts `-n` from where it starts to read. */
const JOURNALCTL = `#!/bin/bash
order=cat
[[ " $* " != *' -r '* ]] || order=tac
[[ $* =~ -n\\ ([0-9]+) ]]
seq -f '2027-01-01T00:00:00+0000 db-1 app[1]: error %g' 3000 | $order | sed -n "1,\${BASH_REMATCH[1]}p"
`;

it("quotes the latest error of a long journal, for an alert's unit and for its host", async () => {
  const folder = createTemporaryFolder();
  chmodSync(folder, 0o755);
  writeFileSync(join(folder, 'journalctl'), JOURNALCTL, { mode: 0o755 });
  const host = createLocalHost({ name: 'db-1', path: `${folder}:/usr/bin:/bin` });
  const state = { host: { name: 'db-1' }, survey: { known: true, value: { units: [] } } };
  const alert = { ...violation('alert:UnitFailed'), alert: { labels: { name: 'app.service' } } };
  const quotes = [];
  for (const { call, read } of listLeads(state, [alert]).filter(({ call }) => call.command?.includes('journalctl'))) {
    const request = { command: call.command, timeoutMs: 60_000, maxBytes: 64_000, redact: (text) => text };
    quotes.push(read({ body: (await runFilteredRead(host, request)).output })?.quote);
  }
  expect(quotes).toEqual([expect.stringContaining('error 3000'), expect.stringContaining('error 3000')]);
});
