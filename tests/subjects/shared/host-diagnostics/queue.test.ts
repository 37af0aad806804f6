import { expect, it } from '@jest/globals';
import { describeShaping, parseShapers } from '../../../../subjects/shared/host-diagnostics/queue.js';

const qdisc = (head: string, { sent = 0, dropped = 0, overlimits = 0, backlog = 0 } = {}) =>
  `qdisc ${head}\n Sent 0 bytes ${sent} pkt (dropped ${dropped}, overlimits ${overlimits} requeues 0) \n backlog 0b ${backlog}p requeues 0\n`;

const TBF = 'tbf 8001: dev eth0 root refcnt 2 rate 512Kbit burst 1600b lat 209ms ';
const NETEM = 'netem 8002: dev eth0 root refcnt 2 limit 1000 delay 100ms';

it('finds a shaper among default queues, with the commands that delete and restore it', () => {
  const shown = [
    qdisc('noqueue 0: dev lo root refcnt 2 '),
    qdisc('fq_codel 0: dev eth1 root refcnt 2 limit 10240p'),
    qdisc(TBF),
  ];
  expect(parseShapers(shown.join(''))).toMatchObject([
    {
      name: 'eth0 tbf rate 512Kbit burst 1600b lat 209ms',
      removal: {
        remove: 'tc qdisc del dev eth0 root',
        restore: 'tc qdisc add dev eth0 root tbf rate 512Kbit burst 1600b lat 209ms',
      },
    },
  ]);
});

it('finds a shaper nested under another queue, and offers no deletion that it could not undo', () => {
  const child = qdisc('netem 10: dev eth0 parent 8001:1 limit 1000 delay 50ms');
  expect(parseShapers(qdisc(TBF) + child)).toMatchObject([{ removal: null }, { delayMs: 50, removal: null }]);
});

it.each([
  [TBF, { sent: 900 }, false],
  [TBF, { sent: 900, overlimits: 3 }, false],
  [TBF, { overlimits: 3, backlog: 4 }, true],
  [TBF, { dropped: 1 }, true],
  [NETEM, { sent: 9 }, true],
  [NETEM, {}, false],
  [NETEM.replace('100ms', '500us'), { sent: 9 }, false],
])('determines from its counters whether `%s` is delaying packets: %j', (head, counters, isHolding) => {
  const [[before], [after]] = [parseShapers(qdisc(head)), parseShapers(qdisc(head, counters))];
  expect(describeShaping(before, after) !== null).toBe(isHolding);
});

it.each([
  [{ backlog: 40 }, true],
  [{ backlog: 40, sent: 2 }, true],
  [{ backlog: 9, sent: 900 }, false],
  [{ backlog: 0 }, false],
])('determines whether 9 queued packets are still waiting when `overlimits` is 0: %j', (counters, isHolding) => {
  const htb = 'htb 1: dev eth0 root refcnt 2 r2q 10 default 0x1';
  const [[before], [after]] = [parseShapers(qdisc(htb, { backlog: 9 })), parseShapers(qdisc(htb, counters))];
  expect(describeShaping(before, after) !== null).toBe(isHolding);
});
