/** A whole number that is not negative. The schema of `/status` checks that for each field declared with it. */
export type Count = number;
