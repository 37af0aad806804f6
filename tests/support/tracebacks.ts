const library = (count: number): string[] =>
  Array.from({ length: count }, (_, n) => [
    `  File "/srv/venv/lib/python3.11/site-packages/flask/app.py", line ${n + 1}, in dispatch_${n}`,
    '    response = self.full_dispatch_request()',
    '               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^',
  ]).flat();

/** Builds the lines of a Python stack trace that has the application's two frames between a framework's. */
export const buildTraceback = (route = 'products', error = 'TypeError: Decimal is not JSON serializable'): string[] => [
  'Traceback (most recent call last):',
  ...library(20),
  `  File "/srv/orders/app.py", line 31, in ${route}`,
  '    return render(rows)',
  '  File "/srv/orders/app.py", line 12, in render',
  '    return json.dumps(rows)',
  ...library(5),
  error,
];
