/**
 * The variables that lessons can use as {{name}}. Every lab defines all of them. The list is flat
 * so that a lesson author needs no other reference.
 */
export interface LabVariables {
  /** The virtual IP address on the cluster network. */
  readonly vip: string;
  /** A second virtual IP address, for a service that fails over independently. */
  readonly vip2: string;
  /** The host name of the virtual IP address. */
  readonly vname: string;
  readonly node1_ip: string;
  readonly node2_ip: string;
  /** Empty in a lab with two machines. */
  readonly storage_ip: string;
  /** The prefix length of the cluster network: "24". */
  readonly prefix: string;
  /** The address of the cluster network, such as "192.168.56.0". */
  readonly network: string;
  /** The guests' network interface on the cluster network: "eth1". */
  readonly device: string;
}
