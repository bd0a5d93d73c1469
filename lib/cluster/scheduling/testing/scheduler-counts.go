// Tells what the scheduler counts each pod of a JSON list for, after the API server's defaults:
// thousandths of a processor, else bytes or pieces. Run by pod-requests.lab.test.ts.
package main

import (
	"encoding/json"
	"log"
	"os"

	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"
	corev1 "k8s.io/kubernetes/pkg/apis/core/v1"
)

func main() {
	var pods []*v1.Pod
	if err := json.NewDecoder(os.Stdin).Decode(&pods); err != nil {
		log.Fatal(err)
	}
	counted := make([]map[v1.ResourceName]int64, len(pods))
	for i, pod := range pods {
		corev1.SetObjectDefaults_Pod(pod)
		counted[i] = map[v1.ResourceName]int64{}
		// As PodInfo.CalculateResource asks in kubernetes/pkg/scheduler/framework/types.go.
		requests := resource.PodRequests(pod, resource.PodResourcesOptions{
			UseStatusResources: true,
			InPlacePodLevelResourcesVerticalScalingEnabled: true,
		})
		for name, quantity := range requests {
			counted[i][name] = quantity.Value()
			if name == v1.ResourceCPU {
				counted[i][name] = quantity.MilliValue()
			}
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(counted); err != nil {
		log.Fatal(err)
	}
}
