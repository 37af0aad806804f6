/** A lazy import takes real time. This module hook passes each one to `install.ts`, which stops the clock for it. */
export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  if (!url.endsWith('.ts')) return loaded;
  const wrap = (call) => `globalThis.importInOrder(${JSON.stringify(url + call)}, () => ${call})`;
  return { ...loaded, source: String(loaded.source).replace(/\bimport\(['"][^'"]+['"]\)/g, wrap) };
}
