const BOOLEAN_VALUES: Readonly<Record<string, boolean>> = {
  true: true,
  yes: true,
  on: true,
  y: true,
  1: true,
  false: false,
  no: false,
  off: false,
  n: false,
  0: false,
};

/** Parses the booleans that YAML 1.1 and most ops tools accept, ignoring case. */
export const parseBoolean = (text: string): boolean | undefined => BOOLEAN_VALUES[text.trim().toLowerCase()];
