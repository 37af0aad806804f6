/*
 * Names that people use for incident metadata in front matter and headings. Matching ignores case, whitespace, accents
 * and punctuation, so `Root Cause`, `root_cause` and `rootCause` are equivalent.
 */

export const METADATA_FIELDS = {
  title: ['title', 'name', 'titel', 'titre', 'titulo', 'titolo', 'subject line', '标题', 'タイトル'],
  date: [
    ...[
      'date',
      'incident date',
      'date of incident',
      'created',
      'created at',
      'when',
      'started',
      'started at',
      'occurred',
    ],
    ...['datum', 'fecha', 'data', '日期', '日付', 'дата'],
  ],
  cause: [
    ...['cause', 'root cause', 'causes', 'root causes', 'rca', 'reason', 'ursache', 'grund', 'cause racine'],
    ...['causa', 'causa raiz', '原因', '根本原因', 'причина'],
  ],
  node: [
    ...['node', 'nodes', 'host', 'hosts', 'server', 'servers', 'instance', 'instances', 'target', 'machine', 'store'],
    ...['knoten', 'rechner', 'noeud', 'nodo', 'servidor', '节点', 'ノード', 'узел'],
  ],
  symptoms: [
    ...['symptom', 'symptoms', 'alert', 'alerts', 'alertname', 'alert name', 'invariants', 'symptome', 'symptomes'],
    ...['sintoma', 'sintomas', 'sintomi', '症状', 'симптом', 'симптомы'],
  ],
  outcome: [
    'outcome',
    'status',
    'state',
    'result',
    'ergebnis',
    'statut',
    'resultado',
    'estado',
    '状态',
    '状態',
    'статус',
  ],
  cure: [
    ...['cure', 'fix', 'mitigation', 'resolution', 'remedy', 'remediation', 'solution', 'losung', 'behebung'],
    ...['solucion', 'soluzione', '解决方案', '対処', 'решение'],
  ],
  subject: ['subject', 'cluster', 'service', 'system', 'dienst', 'servicio', 'servizio'],
  contradicted: [
    ...[
      'contradicted',
      'contradicted by',
      'superseded',
      'superseded by',
      'obsolete',
      'outdated',
      'deprecated',
      'wrong',
    ],
    ...['veraltet', 'obsoleto', 'perime'],
  ],
  ticket: ['ticket', 'incident', 'incident id'],
  claim: ['claim'],
  observed: ['observed recovery'],
  error: ['error', 'fatal error'],
  confirmed: ['confirmed', 'confirmed by'],
  contradicts: ['contradicts'],
  drafted: ['drafted'],
} as const satisfies Record<string, readonly string[]>;

export type MetadataField = keyof typeof METADATA_FIELDS;

/** Normalizes text to lower-case letters and digits of any script. */
export const normalizeName = (text: string): string =>
  text
    .normalize('NFKD')
    .replace(/[^\p{L}\p{N}]/gu, '')
    .toLowerCase();

const FIELDS_BY_ALIAS: ReadonlyMap<string, MetadataField> = new Map(
  (Object.keys(METADATA_FIELDS) as MetadataField[]).flatMap((fact) =>
    METADATA_FIELDS[fact].map((name) => [normalizeName(name), fact] as const),
  ),
);

export const findMetadataField = (written: string): MetadataField | null =>
  FIELDS_BY_ALIAS.get(normalizeName(written)) ?? null;
