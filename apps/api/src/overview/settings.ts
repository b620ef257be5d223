/** The settings of the overview's warnings about the installation. */
import { setting } from '@windlass/config';
import { riskNames } from '@windlass/diagnosis';
import { isLoopback } from '../tenancy/authentication/trusted-proxies.ts';

export const riskSettings = {
  chartRisks: setting.list({
    env: 'CHART_RISKS',
    default: [],
    itemForm: 'names',
    description: 'Risks that the chart has found in its values, for the overview to report.',
  }),
  acceptedRisks: setting.list({
    env: 'ACCEPTED_RISKS',
    default: [],
    itemPattern: new RegExp(`^(?:${riskNames.join('|')})$`),
    itemForm: `risks (${riskNames.join(', ')})`,
    description: 'Unsafe settings that you have chosen, so that the overview no longer warns.',
  }),
};

export type RiskOptions = Readonly<Record<keyof typeof riskSettings, readonly string[]>>;

/** Null if only this machine can reach the API, as on the local stack. It reports no risks. */
export function toRiskOptions(
  settings: RiskOptions & { readonly httpHost: string },
): RiskOptions | null {
  const { httpHost, chartRisks, acceptedRisks } = settings;
  return isLoopback(httpHost) ? null : { chartRisks, acceptedRisks };
}
