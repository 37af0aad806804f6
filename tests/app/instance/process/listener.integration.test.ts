import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { expect, it } from '@jest/globals';
import { isForeignListener } from '../../../../app/instance/process/listener.js';

it("recognises another program's listener while processes of the group keep exiting", async () => {
  const other = createServer();
  await new Promise((listening) => other.listen(0, '127.0.0.1', listening));
  const { pid: group } = spawn('sh', ['-c', 'for i in $(seq 5000); do sleep 0.003; done'], { detached: true });
  try {
    const answers = Array.from({ length: 40 }, () => isForeignListener({ port: other.address().port, group }));
    expect(answers).not.toContain(false);
  } finally {
    process.kill(-group);
    other.close();
  }
});
