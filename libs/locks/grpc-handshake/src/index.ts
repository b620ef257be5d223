export { limitHandshake } from './deadline.ts';
export { allowIpAddresses } from './ip-addresses.ts';
