export declare const MirrorRole: {
    readonly MIRROR_ROLE_UNSPECIFIED: "MIRROR_ROLE_UNSPECIFIED";
    /**
     * The topic takes only what is copied from its source.
     */
    readonly MIRROR_ROLE_FOLLOWING: "MIRROR_ROLE_FOLLOWING";
    /**
     * It takes no records, and gets the last positions of groups.
     */
    readonly MIRROR_ROLE_PROMOTING: "MIRROR_ROLE_PROMOTING";
    /**
     * It takes records from clients.
     */
    readonly MIRROR_ROLE_PROMOTED: "MIRROR_ROLE_PROMOTED";
};
export type MirrorRole = 'MIRROR_ROLE_UNSPECIFIED' | 0
/**
 * The topic takes only what is copied from its source.
 */
 | 'MIRROR_ROLE_FOLLOWING' | 1
/**
 * It takes no records, and gets the last positions of groups.
 */
 | 'MIRROR_ROLE_PROMOTING' | 2
/**
 * It takes records from clients.
 */
 | 'MIRROR_ROLE_PROMOTED' | 3;
export type MirrorRole__Output = typeof MirrorRole[keyof typeof MirrorRole];
