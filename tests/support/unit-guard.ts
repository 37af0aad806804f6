/** Jest loads this before each unit test file. It fails a file that starts a process or a server. */
import childProcess from 'node:child_process';
import { Server } from 'node:net';
import { afterAll } from '@jest/globals';

const violations: Error[] = [];

/** Replaces a method with one that throws, and returns a function that restores it. */
function forbid(owner: object, method: string, action: string): () => void {
  const original: unknown = Reflect.get(owner, method);
  Reflect.set(owner, method, () => {
    const error = new Error(`A unit test must not ${action}. Rename this file to *.integration.test.ts.`);
    violations.push(error);
    throw error;
  });
  return () => Reflect.set(owner, method, original);
}

const restorers = [
  forbid(Server.prototype, 'listen', 'start a server'),
  forbid(childProcess.ChildProcess.prototype, 'spawn', 'start a process'),
  ...['spawnSync', 'execSync', 'execFileSync'].map((method) => forbid(childProcess, method, 'start a process')),
];

afterAll(() => {
  // Restore the patched methods. Node's built-in modules are shared with the next test file that this Jest worker runs,
  // and that file may not be a unit test.
  for (const restore of restorers) restore();
  // Throw the error again here, because the code under test may have caught it.
  if (violations[0]) throw violations[0];
});
