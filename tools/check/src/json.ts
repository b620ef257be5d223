/** The possible results of JSON.parse. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

export function parseJson(text: string): Json {
  return JSON.parse(text);
}

export function isRecord(value: Json | undefined): value is { readonly [name: string]: Json } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a string unchanged, and '' for any other value. */
export function asString(value: Json | undefined): string {
  return typeof value === 'string' ? value : '';
}

/** Returns the strings of an array. Empty for other values. */
export function asStrings(value: Json | undefined): readonly string[] {
  return Array.isArray(value) ? value.map(asString) : [];
}
