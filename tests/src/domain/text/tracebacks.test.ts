import { expect, it } from '@jest/globals';
import { shortenTracebacks } from '../../../../src/domain/text/tracebacks.js';
import { buildTraceback } from '../../../support/tracebacks.js';

const shorten = (lines: readonly string[]) => shortenTracebacks(lines.join('\n'), '\n').split('\n');

it.each([
  ['a file', (line: string) => line],
  ['the journal', (line: string) => `Jan 02 10:00:01 web-1 gunicorn[41]: ${line}`],
  ["a container's log", (line: string) => `2026-01-02T10:00:01.123Z ${line}`],
  ['a log without indentation', (line: string) => line.trim()],
])("keeps the application's frames of a Python traceback in %s", (_, format) => {
  expect(shorten([...buildTraceback(), 'next'].map(format))).toEqual([
    format('Traceback (most recent call last):'),
    '[20 more frames]',
    'File "/srv/orders/app.py", line 31, in products: return render(rows)',
    'File "/srv/orders/app.py", line 12, in render: return json.dumps(rows)',
    '[5 more frames]',
    'TypeError: Decimal is not JSON serializable',
    format('next'),
  ]);
});

it.each([
  ['at run (/app/node_modules/express/lib/layer.js:95:5)', 'at list (/app/routes.js:7:11)'],
  ['at org.springframework.web.Servlet.run(Servlet.java:883)', 'at com.shop.Orders.list(Orders.java:7)'],
  ["from /usr/lib/ruby/gems/rack/lib/rack.rb:12:in `call'", "from /app/orders.rb:7:in `list'"],
])('leaves out %s', (library, own) => {
  const frames = [library, own, library, library].map((frame) => `    ${frame}`);
  expect(shorten(['Error: no', ...frames])).toEqual(['Error: no', '[1 more frame]', own, '[2 more frames]']);
});

it('keeps the innermost frames if all are in libraries', () => {
  const frames = [1, 2, 3, 4, 5].map((n) => `at org.apache.kafka.Log.read(Log.java:${n})`);
  expect(shorten(['Error', ...frames])).toEqual(['Error', ...frames.slice(0, 3), '[2 more frames]']);
});

it('leaves other text alone', () => {
  const lines = ['the backup starts', 'at night, 02:00', '  File "a.py", line 3', 'is unused'];
  expect(shorten(lines)).toEqual(lines);
});
