import type { ErrorObject } from "ajv";
import type { Pod } from "./Pod.ts";

declare const validate: {
  (data: unknown): data is Pod;
  errors?: ErrorObject[] | null;
};
export default validate;
