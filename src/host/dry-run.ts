import { EMPTY_OUTCOME, type Host } from './host.js';

export function createDryRunHost({ name, record }: { name: string; record: (command: string) => void }): Host {
  return {
    name,
    async run({ command }) {
      record(command);
      const head = `would run on ${name}: ${command}\n`;
      return { ...EMPTY_OUTCOME, exitCode: 0, head, bytes: Buffer.byteLength(head) };
    },
  };
}
