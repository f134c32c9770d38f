/** The Linux capabilities that a project's containers get only if the user shares them. */

/** They act on the kernel or the hardware, which no namespace confines. */
export const HOST_CAPABILITIES: RegExp = /^(CAP_)?(ALL|SYS_(ADMIN|BOOT|MODULE|RAWIO|TIME))$/i;
