/** Generates docs/errors.md from the built error registry. Run `npm run build && node scripts/docs-errors.mjs`. */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const INTRODUCTION = `# Errors

Every Medic error begins with a code, then says what went wrong, where, and what to do next. The codes are stable, so
scripts can rely on them. Exit codes are listed in [cli.md](cli.md).

This page is generated from \`src/domain/errors.ts\` by \`scripts/docs-errors.mjs\`. To change it, edit those files.
`;

/** Renders the page as Markdown, with one table per area (`MEDIC_<AREA>_...`) in registry order. */
export function renderErrorsPage(errors) {
  const areas = new Map();
  for (const code of Object.keys(errors))
    areas.set(getErrorArea(code), [...(areas.get(getErrorArea(code)) ?? []), code]);
  return [INTRODUCTION, ...[...areas].map(([area, codes]) => renderTable(area, codes, errors))].join('\n');
}

const getErrorArea = (code) => code.split('_')[1].toLowerCase();

function renderTable(area, codes, errors) {
  const rows = codes.map(
    (code) => `| \`${code}\` | ${escapeCell(errors[code].what)} | ${escapeCell(errors[code].next)} |`,
  );
  return [`## ${area}`, '', '| Code | What it means | What to do |', '|---|---|---|', ...rows, ''].join('\n');
}

const escapeCell = (text) => text.replaceAll('|', '\\|');

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = join(dirname(process.argv[1]), '..');
  const { ERRORS } = await import(join(root, 'dist', 'src', 'domain', 'errors.js'));
  writeFileSync(join(root, 'docs', 'errors.md'), renderErrorsPage(ERRORS));
}
