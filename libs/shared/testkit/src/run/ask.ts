/** The broker's client in a test worker. */
import { type BrokerResource, type BrokerResponses, brokerVariable } from './questions.ts';

const responses = new Map<BrokerResource, Promise<string>>();

/** Cached per worker. The first request of a run waits until the server has started. */
export async function requestFromBroker<Question extends BrokerResource>(
  resource: Question,
): Promise<BrokerResponses[Question]> {
  const pending = responses.get(resource) ?? fetchResource(resource);
  responses.set(resource, pending);
  const response: BrokerResponses[Question] = JSON.parse(await pending);
  return response;
}

async function fetchResource(resource: BrokerResource): Promise<string> {
  const url = process.env[brokerVariable];
  if (url === undefined) {
    throw new Error(
      'only integration tests have servers: the name of the file must end in ' +
        '.integration.test.ts',
    );
  }
  // Needs no timeout: the server's start and the test have their own.
  const response = await fetch(`${url}/${resource}`);
  const text = await response.text();
  if (!response.ok) throw new Error(`the test run can't provide ${resource}: ${text}`);
  return text;
}
