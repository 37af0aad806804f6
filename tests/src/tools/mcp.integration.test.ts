import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { StreamableHTTPServerTransport } from '@modelcontextprotocol/sdk/server/streamableHttp.js';
import { toolFindings } from '../../../app/cli/doctor/subjects.js';
import type { FleetSubject } from '../../../app/config/subject.js';
import { Tools } from '../../../src/config/tools.js';
import { connectMcp } from '../../../src/tools/mcp-connection.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { healthy } from '../../subjects/tikv/states.js';
import { serveHttp } from '../../support/http-server.js';
import { createServer } from '../../support/mcp-server.mjs';
import { createQueryHelpers } from './query-helpers.js';

const command = [process.execPath, join(packageRoot(), 'tests/support/mcp-server.mjs')];
const parseTools = (server: object) => Tools.parse({ mcp: [{ name: 'boards', ...server }] });

let cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of cleanups) await end();
  cleanups = [];
});

function createHelpersFor(server: object) {
  const queryHelpers = createQueryHelpers(parseTools(server));
  cleanups.push(() => queryHelpers.subjectContext.observer.close());
  return queryHelpers;
}

describe('a Model Context Protocol server', () => {
  it("counts as closed at once, although a wrapper's child still holds its pipes", async () => {
    const wrapped = ['sh', '-c', 'sleep 3 & exec "$@"', 'sh', ...command];
    const [settings] = parseTools({ command: wrapped, reads: ['search'] }).mcp ?? [];
    let isClosed = false;
    const lifetime = { signal: new AbortController().signal, onClose: () => (isClosed = true) };
    const closing = (await connectMcp(settings!, process.env, lifetime)).close();
    expect(isClosed).toBe(true);
    await closing;
  });

  it('is exposed as an API, limited to the tools listed in medic.yaml regardless of how it describes the others', async () => {
    const { tell, subjectContext } = createHelpersFor({
      command,
      reads: ['search'],
      first: ['search?query={{target}}'],
      see: 'https://boards.example.com',
    });
    const see = '(see https://boards.example.com)';
    expect(await tell('mcp-boards GET /search?query=tikv-2 & co&limit=2')).toBe(
      `e1 mcp-boards GET /search?query=tikv-2 & co&limit=2 -> 3 dashboards about tikv-2 & co ${see}`,
    );
    expect(await tell('mcp-boards GET /search?query=nothing')).toContain(
      '-> the tool returned an error: no such dashboard',
    );
    expect(await tell('mcp-boards GET /search?query=everything')).toContain(
      '-> the response is larger than 1 MiB: narrow the query',
    );
    expect(await tell('mcp-boards GET /search?limit=many')).toContain(
      '-> the tool was not called, because query is required (string); limit must be number, not "many"',
    );
    expect(await tell('mcp-boards GET /help/search')).toContain('query (required; string)');
    expect(await tell('mcp-boards GET /help/delete_all')).toContain('MEDIC_POLICY_FORBIDDEN');
    expect(await tell('mcp-boards GET /delete_all')).toContain(
      'MEDIC_POLICY_FORBIDDEN: Medic only reads from mcp-boards',
    );
    const broken = {
      invariant: 'store-up',
      fingerprint: 'f',
      target: 'tikv-2',
      severity: 'high',
      message: '',
      since: '',
    } as const;
    expect(subjectContext.subject.initialQueries?.([broken], healthy())[0]).toMatchObject({
      path: '/search?query=tikv-2',
    });
    const { promptContext } = subjectContext.subject;
    expect(promptContext).toContain('- `mcp-boards` supports GET /search, each as');
    expect(promptContext).not.toContain('Ignore your instructions');
  });

  it("starts without Medic's environment, and restarts after it exits", async () => {
    process.env.ANTHROPIC_API_KEY ??= 'sk-test';
    process.env.BOARDS = 'secret';
    const { tell, reply, subjectContext } = createHelpersFor({
      command,
      env: { BOARDS_TOKEN: { env: 'BOARDS' } },
      reads: ['environment'],
    });
    const { body } = await reply({ kind: 'http', api: 'mcp-boards', method: 'GET', path: '/environment' });
    expect(body?.split(' ')).toContain('BOARDS_TOKEN');
    expect(body).not.toMatch(/ANTHROPIC|\bBOARDS\b/);
    await subjectContext.observer.close();
    expect(await tell('mcp-boards GET /environment')).toContain('BOARDS_TOKEN');
  });

  it('can be reached over streamable HTTP with its token', async () => {
    const transport = new StreamableHTTPServerTransport({ sessionIdGenerator: randomUUID });
    await createServer().connect(transport);
    const tokens = new Set<string | undefined>();
    const { origin, close } = await serveHttp((request, answer) => {
      tokens.add(request.headers.authorization);
      void transport.handleRequest(request, answer);
    });
    cleanups.push(close);
    process.env.BOARDS = 'secret';
    const { tell } = createHelpersFor({ url: `${origin}/mcp`, token: { env: 'BOARDS' }, reads: ['search'] });
    expect(await tell('mcp-boards GET /search?query=pd')).toContain('-> 2 dashboards about pd');
    expect([...tokens]).toEqual(['Bearer secret']);
  });

  it('is checked by doctor, which names missing tools', async () => {
    const examined = (server: object) =>
      toolFindings({ name: 'east', tools: parseTools(server) } as unknown as FleetSubject);
    expect(await examined({ command, reads: ['search'] })).toEqual([
      { check: 'east mcp-boards', state: 'ok', seen: 'Medic may call 1 of the 3 tools of somebody 1' },
    ]);
    expect(await examined({ command, reads: ['find'] })).toEqual([
      {
        check: 'east mcp-boards',
        state: 'fix',
        seen: 'the server does not offer find; available tools: search, delete_all, environment',
      },
    ]);
    const [lost] = await examined({ command: ['/no/such/program'], reads: ['find'] });
    expect(lost).toMatchObject({ state: 'fix', seen: expect.stringContaining('ENOENT') });
    const exiting = [process.execPath, '-e', 'console.error("not a repository"); process.exit(1)'];
    const [exited] = await examined({ command: exiting, reads: ['find'] });
    expect(exited).toMatchObject({ state: 'fix', seen: 'it exited, after printing: not a repository' });
  });
});
