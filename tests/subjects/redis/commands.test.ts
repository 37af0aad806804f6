import { describe, expect, it } from '@jest/globals';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { classify } from '../../../src/policy/classify.js';
import { buildRedisCall, classifyRedisCommand } from '../../../subjects/redis/commands.js';
import { maskResponse } from '../../../subjects/redis/responses.js';
import { REDIS } from '../../../subjects/redis/subject.js';
import { EMPTY_SELF_SCOPE } from '../../support/empty-self-scope.js';

const RULES = {
  commandClassifiers: REDIS.commandClassifiers,
  httpClassifiers: REDIS.httpClassifiers,
  self: EMPTY_SELF_SCOPE,
  endpoints: { '10.0.1.4:6379': 'redis' },
};
const shellCall = (command: string): Call => ({ kind: 'shell', host: 'cache-1', command });
const getCallKind = (call: Call): string => {
  const { worst } = classify(call, RULES);
  return worst.kind === 'mutate' && worst.query ? `asks: ${worst.query}` : worst.kind;
};

describe('the Redis command classifier', () => {
  it.each([
    ['mas*', 'asks: the command may show passwords'],
    ['PRIM*', 'asks: the command may show passwords'],
    ['maxmem*', 'read'],
  ])('checks what the pattern in CONFIG GET %s matches', (pattern, kind) => {
    expect(getCallKind(shellCall(`redis-cli -h 10.0.1.4 CONFIG GET '${pattern}'`))).toBe(kind);
    expect(getCallKind(buildRedisCall('cache-1', 'CONFIG', 'GET', pattern))).toBe(kind);
  });

  it.each([
    ['INFO', 'read'],
    ['slowlog get 10', 'read'],
    ['SLOWLOG RESET', 'mutate'],
    ['CONFIG GET maxmemory', 'read'],
    ['CONFIG GET requirepass', 'asks: the command may show passwords'],
    ['CONFIG GET primaryauth', 'asks: the command may show passwords'],
    ['CONFIG SET maxmemory 0', 'mutate'],
    ['CLIENT LIST', 'read'],
    ['CLIENT KILL ID 7', 'mutate'],
    ['SENTINEL MASTERS', 'read'],
    ['SENTINEL FAILOVER cache', 'mutate'],
    ['ACL GETUSER app', 'asks: the command shows password hashes'],
    ['KEYS a', 'forbidden'],
    ['MONITOR', 'forbidden'],
    ['GET user:7', 'forbidden'],
    ['SCAN 0', 'forbidden'],
    ['FLUSHALL', 'forbidden'],
    ['SHUTDOWN NOSAVE', 'forbidden'],
    ['SET a b', 'mutate'],
    ['EVAL return 0', 'mutate'],
  ])('classifies %s by its subcommand, whether run in a shell or sent directly: %s', (command, kind) => {
    expect(getCallKind(shellCall(`redis-cli -h 10.0.1.4 ${command}`))).toBe(kind);
    expect(getCallKind(shellCall(`valkey-cli --tls -p 6380 ${command}`))).toBe(kind);
    expect(getCallKind(buildRedisCall('cache-1', ...command.split(' ')))).toBe(kind);
  });

  it('knows that restoring a setting does not restart or move anything', () => {
    expect(classifyRedisCommand(['CONFIG', 'SET', 'maxmemory', '0'], 'cache-1')).toEqual({
      kind: 'mutate',
      reversible: true,
      restorative: false,
      influence: { touches: ['cache-1 maxmemory'], takesAway: [] },
    });
  });

  it.each([
    ['CLIENT KILL ID 7', { kind: 'mutate', influence: { touches: ['cache-1'], takesAway: [] }, reversible: true }],
    ['CLIENT KILL TYPE normal', { kind: 'mutate', reversible: false }],
    ['SENTINEL RESET cache', { kind: 'mutate', restorative: true }],
    ['SENTINEL RESET *', { kind: 'forbidden' }],
    ['SENTINEL RESET cach[e]', { kind: 'forbidden' }],
    ['SENTINEL RESET cache other', { kind: 'forbidden' }],
  ])('allows only the narrow form of a repair: %s', (command, expected) => {
    expect(classifyRedisCommand(command.split(' '), 'cache-1')).toMatchObject(expected);
    expect(getCallKind(shellCall('redis-cli SENTINEL RESET cache'))).toBe('forbidden');
  });

  it('treats a pattern that could match a password setting as a password query', () => {
    for (const pattern of ['r*', '*', 'master*', 'tls-*'])
      expect(getCallKind(buildRedisCall('cache-1', 'CONFIG', 'GET', pattern))).toBe(
        'asks: the command may show passwords',
      );
  });

  it.each([
    ['redis-cli', 'mutate'],
    ['redis-cli --bigkeys', 'forbidden'],
    ['redis-cli -a secret INFO', 'mutate'],
    ['redis-cli -h 10.9.9.9 INFO', 'asks: 10.9.9.9 is not in the host inventory'],
    ['redis-cli $COMMAND', 'mutate'],
    ['redis-server --port 7000', 'forbidden'],
  ])('classifies `%s` as %s', (command, kind) => {
    expect(getCallKind(shellCall(command))).toBe(kind);
  });
});

describe('the redaction of client data', () => {
  const slow = buildRedisCall('cache-1', 'SLOWLOG', 'GET', '8');

  it('removes arguments from slow log entries, however they were queried', () => {
    const entry = [7, 1_798_104_587, 120_000, ['HSET', 'user:7', 'mail', 'ann@example.com'], '10.0.1.9:5000', 'shop'];
    const masked = [7, 1_798_104_587, 120_000, ['HSET', '(3 arguments)'], '10.0.1.9:5000'];
    expect(maskResponse(slow, JSON.stringify([entry]))).toBe(JSON.stringify([masked]));
    const lines = entry.flat().join('\n');
    expect(maskResponse(shellCall('redis-cli SLOWLOG GET'), `${lines}\n${lines}\n`)).toBe(
      [masked, masked].map((one) => JSON.stringify(one)).join('\n'),
    );
  });

  it('keeps a script hash, which is not client data', () => {
    const sha = 'a'.repeat(40);
    const body = JSON.stringify([[1, 2, 3, ['EVALSHA', sha, '1', 'user:7'], 'x:1', '']]);
    expect(maskResponse(slow, body)).toBe(`[[1,2,3,["EVALSHA","${sha}","(2 arguments)"],"x:1"]]`);
  });

  it('hides unrecognised output and the contents of data files', () => {
    const hidden = '(hidden: may contain client keys or values)';
    expect(maskResponse(shellCall('redis-cli slowlog get'), '1) 1) (integer) 7\n   4) 1) "GET"\n 2) "user:7"')).toBe(
      hidden,
    );
    expect(maskResponse(shellCall('strings /var/lib/redis/dump.rdb'), 'user:7')).toBe(hidden);
    expect(maskResponse(buildRedisCall('cache-1', 'INFO'), 'role:master')).toBe('role:master');
  });
});
