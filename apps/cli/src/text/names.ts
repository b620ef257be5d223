/** People see names and namespaces. Only the API and `-o` have identifiers such as `web.shop`. */
import { splitIdentifier } from '@windlass/base';

/** Such as `web in shop`, or `web` for a plain identifier. */
export function formatName(identifier: string): string {
  const { name, namespace } = splitIdentifier(identifier);
  return namespace === null ? name : `${name} in ${namespace}`;
}

/** Where the API's sentences have an identifier. Hosts and images contain dots too. */
const identifierInText =
  /(?<=\b(?:deployment|database|identifier) |^(?=\S+ (?:is|was) ))[a-z\d-]+\.[a-z\d-]+(?!\.?[\w/:-]*\w)/gi;

export function formatNamesInText(text: string): string {
  return text.replaceAll(identifierInText, formatName);
}
