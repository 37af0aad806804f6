import { describe, expect, it } from '@jest/globals';
import { loadAgents } from '../../../app/agents/agents.js';
import { readEvents } from '../../../src/agents/events/read-event.js';
import { routeEvent } from '../../../src/domain/dispatch/route.js';
import { readAgentFixture } from '../../support/agent-input.js';
import { SCANS } from './inputs.js';

describe('a submitted file', () => {
  it.each(Object.entries(SCANS))('from %s is routed to dependency-triage', async (_tool, { vulnerable }) => {
    const [seen] = readEvents({ name: 'report.json', text: vulnerable });
    expect(seen && 'event' in seen && routeEvent(seen.event, await loadAgents()).agent).toBe('dependency-triage');
  });

  it.each([
    ['ci-health', 'surefire-broken', 'ci-health'],
    ['ci-health', 'odd-go-logs', 'ci-health'],
    ['ci-health', 'github-runs', 'ci-health'],
    ['dependency-triage', 'npm7', 'dependency-triage'],
    ['dependency-triage', 'npm6', 'dependency-triage'],
    ['dependency-triage', 'osv-records', 'dependency-triage'],
    ['dependency-triage', 'odd-yarn-lines', 'dependency-triage'],
    ['cost-monitoring', 'aws-cost-explorer', 'cost-monitoring'],
    ['cost-monitoring', 'odd-german', 'cost-monitoring'],
    ['cost-monitoring', 'medic-itself', 'cost-monitoring'],
    ['deploy-verification', 'deploy-failed', 'deploy-verification'],
    ['ci-health', 'odd-wrong-files', null],
  ])('from %s/%s is routed to %s', async (folder, name, agent) => {
    const agents = await loadAgents();
    const routes = (await readAgentFixture(folder, name)).flatMap(readEvents).map((seen) => {
      return 'event' in seen ? routeEvent(seen.event, agents).agent : seen.quiet;
    });
    expect([...new Set(routes)]).toEqual([agent]);
  });
});
