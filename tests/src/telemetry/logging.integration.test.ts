import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createLog, getLogLevel, type LogLevel } from '../../../src/telemetry/logging.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { itOnSmallDisk } from '../../support/small-disk.js';
import { until } from '../../support/until.js';

/** Creates a logger that writes to a mock pipe or terminal, and captures its output. */
function createCapturedLog(kind: 'pipe' | 'terminal', options: { level?: LogLevel; known?: string[] } = {}) {
  const written: string[] = [];
  const stream = { write: (text: string) => written.push(text), isTTY: kind === 'terminal' };
  return {
    written,
    log: createLog({ name: 'worker', level: options.level ?? 'info', known: options.known ?? [], stream }),
  };
}

describe('logging to a pipe', () => {
  it('writes one JSON object per line, with ISO time, level, process and fields', () => {
    const { log, written } = createCapturedLog('pipe');
    log.child({ ticket: 'tikv/1' }).warn({ attempt: 2 }, 'looked again');
    expect(written).toHaveLength(1);
    const { time, pid, ...rest } = JSON.parse(written[0]!);
    expect(written[0]!.endsWith('}\n')).toBe(true);
    expect(new Date(time).toISOString()).toBe(time);
    expect(pid).toBe(process.pid);
    expect(rest).toEqual({ level: 'warn', name: 'worker', ticket: 'tikv/1', attempt: 2, msg: 'looked again' });
  });

  it('omits messages below its level', () => {
    const { log, written } = createCapturedLog('pipe', { level: 'warn' });
    log.info('chatter');
    log.error('trouble');
    expect(written.map((line) => JSON.parse(line).msg)).toEqual(['trouble']);
  });

  it('masks secrets by name, pattern and value at any depth, and remains valid JSON', () => {
    const { log, written } = createCapturedLog('pipe', { known: ['correct-horse'] });
    log.info(
      { db: { password: 'it"s\\' }, args: ['mysql -pS3cret'], err: new Error('said correct-horse') },
      'url redis://:pw@h:1',
    );
    const { db, args, err, msg } = JSON.parse(written[0]!);
    expect({ db, args, msg }).toEqual({
      db: { password: '[redacted]' },
      args: ['mysql -p[redacted]'],
      msg: 'url redis://:[redacted]@h:1',
    });
    expect(err.message).toBe('said [redacted]');
    expect(written[0]).not.toMatch(/correct-horse|S3cret/);
  });

  it('keeps harmless fields whose names resemble secrets', () => {
    const { log, written } = createCapturedLog('pipe');
    log.info({ journalKey: '7f3a.1.1.1', tokens: 400 }, 'acted');
    expect(JSON.parse(written[0]!)).toMatchObject({ journalKey: '7f3a.1.1.1', tokens: 400 });
  });
});

describe('logging to a terminal', () => {
  it('writes a human-readable line', () => {
    const { log, written } = createCapturedLog('terminal');
    log.warn({ ticket: 'tikv/1', attempt: 2 }, 'looked again');
    expect(written[0]).toMatch(
      /^\d\d:\d\d:\d\d\.\d{3} WARN {2}worker {2}looked again {2}ticket=tikv\/1 {2}attempt=2\n$/,
    );
  });

  it('shows the stack of an error below the line', () => {
    const { log, written } = createCapturedLog('terminal');
    log.error(new Error('no leader'));
    expect(written[0]).toMatch(/ERROR worker {2}no leader\n {2}Error: no leader\n {6}at /);
  });

  it('escapes terminal control characters', () => {
    const { log, written } = createCapturedLog('terminal');
    log.info('\u001b[2Jgone');
    expect(written[0]).toContain('\\u001b[2Jgone');
  });
});

describe('the log level', () => {
  it('comes from MEDIC_LOG, and defaults to info', () => {
    expect([getLogLevel({}), getLogLevel({ MEDIC_LOG: '' }), getLogLevel({ MEDIC_LOG: 'debug' })]).toEqual([
      'info',
      'info',
      'debug',
    ]);
  });

  it('is rejected when unknown', () => {
    expect(() => getLogLevel({ MEDIC_LOG: 'loud' })).toThrow(
      '`MEDIC_LOG` must be one of `trace`, `debug`, `info`, `warn`, `error`, `fatal`, `silent`, not `loud`.',
    );
  });
});

/** Script that logs everything it reads from stdin. */
const LOGGER_SCRIPT = `
const [logging] = process.argv.slice(1);
const { createLog } = await import(logging);
const log = createLog({ name: 'worker', level: 'info', stream: process.stderr, known: [] });
process.stdin.setEncoding('utf8').on('data', (words) => {
  log.info(words);
  process.stdout.write(words);
});
`;

describe('a log on a full disk', () => {
  itOnSmallDisk('drops lines, and continues once space is freed', async (disk) => {
    const file = join(disk.home, 'worker.log');
    const output = openSync(file, 'a');
    const args = ['--input-type=module', '-e', LOGGER_SCRIPT, '--', compiledFile('src/telemetry/logging.ts')];
    const speaker = spawn(process.execPath, args, {
      stdio: ['pipe', 'pipe', output],
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    closeSync(output);
    const writeInput = async (inputText: string) => {
      speaker.stdin?.write(inputText);
      await Promise.race([once(speaker.stdout as NodeJS.ReadableStream, 'data'), once(speaker, 'exit')]);
    };
    disk.fill();
    await writeInput('lost');
    disk.freeSpace();
    await writeInput('kept');
    const kept = () => readFileSync(file, 'utf8').includes('kept') || undefined;
    await until('the log to go on', kept, { seen: () => speaker.exitCode });
    expect(readFileSync(file, 'utf8')).not.toContain('lost');
    speaker.stdin?.end();
    await once(speaker, 'exit');
  });
});
