import { ApiError } from "../../lib/kube/ApiError.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { type ApiCall, InterceptedApi, type MakeCall } from "./InterceptedApi.ts";

/** Milliseconds between attempts. */
const pause = 500;

/**
 * The API client for fake cluster controllers. Like a real controller, it retries a call while the server is
 * unavailable, until the caller aborts.
 */
export class PatientApi extends InterceptedApi {
  protected async pass<T>({ object, options }: ApiCall, make: MakeCall<T>): Promise<T> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await make();
      } catch (error) {
        options.signal.throwIfAborted();
        if (!(error instanceof ApiError)) throw error;
        // If the object exists after a failed attempt, assume that the attempt created it.
        if (object && tries > 1 && error.reason === "AlreadyExists") {
          const { apiVersion, kind, metadata } = object;
          const { namespace, name = "" } = metadata;
          const reference = { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
          return (await this.get(reference, options)) as T;
        }
        if (!error.transient) throw error;
        await systemClock.sleep(pause, options.signal);
      }
    }
  }
}
