import { describe, expect, it } from '@jest/globals';
import { parseKnowledgeDocument } from '../../../src/knowledge/document.js';
import { findRunbook } from '../../../src/knowledge/find-runbook.js';

const NOTION_ID = '0123456789abcdef0123456789abcdef';
const documents = Object.entries({
  'README.md': '# Alerts\n## Clock skew',
  'disk-full.md': '# No space\n## Free some space\n```sh\n# Not a heading\n```\n## Escalate {#call}',
  'site/disk-full/index.html': '<h1>No space</h1>',
  'mysql/restart.md': '# Restart',
  'redis/restart.md': '# Restart Redis',
  'Überlast Web.TXT': 'Wait.',
  'kafka-lag/SKILL.md': '---\nname: consumer-lag\n---\nWait.',
  [`Queue stuck ${NOTION_ID}.md`]: 'Wait.',
  'OPS/Replica-lag_65604.html': '<p>Wait.</p>',
  'OPS/Failover_21474902011.html': '<p>Wait.</p>',
  'outage.md': '---\nticket: web/1\n---\nIt ended.',
}).map(([path, text]) => parseKnowledgeDocument(path, text));

describe('finding the runbook that an alert names', () => {
  it.each([
    ['https://git.example/o/r/blob/main/docs/mysql/restart.md?plain=1#L4', 'mysql/restart'],
    ['https://git.example/o/r/-/blob/main/redis/restart.md?ref_type=heads', 'redis/restart'],
    ['https://git.example/o/r/blob/main/README.md#clock-skew', 'README'],
    ['https://docs.example/Disk_Full/', 'disk-full'],
    ['https://docs.example/disk-full.html', 'disk-full'],
    ['https://docs.example/redis/restart/index.html', 'redis/restart'],
    ['https://docs.example/#/redis/restart', 'redis/restart'],
    ['https://docs.example/%C3%BCberlast%20web', 'Überlast Web'],
    ['https://wiki.example/wiki/spaces/OPS/pages/65604/Old+title', 'OPS/Replica-lag_65604'],
    ['https://wiki.example/pages/viewpage.action?pageId=65604', 'OPS/Replica-lag_65604'],
    ['https://wiki.example/display/OPS/Replica+lag', 'OPS/Replica-lag_65604'],
    [`https://notion.example/Renamed-${NOTION_ID}?pvs=4`, `Queue stuck ${NOTION_ID}`],
    ['https://wiki.example/x/RAAB', 'OPS/Replica-lag_65604'],
    ['https://wiki.example/pages/tinyurl.action?urlIdentifier=RAAB', 'OPS/Replica-lag_65604'],
    ['https://wiki.example/wiki/x/_-8AAAU/?from=share', 'OPS/Failover_21474902011'],
    ['https://docs.example/x/disk-full', 'disk-full'],
    ['QueueStuck', `Queue stuck ${NOTION_ID}`],
    ['KafkaLag', 'kafka-lag/SKILL'],
    ['consumer-lag', 'kafka-lag/SKILL'],
    ['docs\\mysql\\restart.MD', 'mysql/restart'],
  ])('matches %s', (reference, name) => {
    expect(findRunbook(documents, reference)?.document.name).toBe(name);
  });

  it.each(['restart', 'https://docs.example/pg/restart', 'https://docs.example/', 'outage', '', '100%', 'x/README.md'])(
    'does not guess what "%s" means',
    (reference) => expect(findRunbook(documents, reference)).toBeNull(),
  );

  it.each([
    ['free-some-space', 'Free some space'],
    ['Nospace-Freesomespace', 'Free some space'],
    ['call', 'Escalate'],
    ['not-a-heading', undefined],
  ])('reads the fragment %s as a section', (fragment, section) => {
    expect(findRunbook(documents, `https://docs.example/disk-full#${fragment}`)?.section).toBe(section);
  });
});
