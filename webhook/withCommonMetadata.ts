import type { CommonMetadata } from "../lib/kube/CommonMetadata.ts";
import type { KubeApi } from "../lib/kube/KubeApi.ts";

/**
 * An API that adds the common labels and annotations to each object that it creates or updates. The webhook updates only
 * its own objects, the list and the Leases; it patches those of the chart.
 */
export function withCommonMetadata(api: KubeApi, common: CommonMetadata): KubeApi {
  return {
    create: (object, options) => api.create(common.addTo(object), options),
    update: (object, options) => api.update(common.addTo(object), options),
    get: api.get.bind(api),
    list: api.list.bind(api),
    watch: api.watch.bind(api),
    patch: api.patch.bind(api),
    delete: api.delete.bind(api),
    evict: api.evict.bind(api),
    createToken: api.createToken.bind(api),
  };
}
