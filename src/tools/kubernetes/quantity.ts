const UNITS: Readonly<Record<string, number>> = {
  ...{ n: 1e-9, u: 1e-6, m: 1e-3, k: 1e3, M: 1e6, G: 1e9 },
  ...{ Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30, Ti: 2 ** 40 },
};

/** Returns cores or bytes. */
export const parseQuantity = (text = '0'): number =>
  Number.parseFloat(text) * (UNITS[text.replace(/^[\d.]+/, '')] ?? 1);

export const formatUsage = (resource: 'cpu' | 'memory', amount: number): string =>
  resource === 'cpu' ? `${Math.round(amount * 1_000)}m` : `${Math.round(amount / 2 ** 20)}Mi`;
