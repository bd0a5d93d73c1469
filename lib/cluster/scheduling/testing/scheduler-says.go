// Says of each pod of a JSON list of clusters what the scheduler would: asks its own plugins, in its
// order, about each node. Run by expected-reasons.lab.test.ts.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	fwk "k8s.io/kube-scheduler/framework"
	corev1 "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/parallelize"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/interpodaffinity"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeaffinity"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeports"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/noderesources"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeunschedulable"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/podtopologyspread"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/tainttoleration"
	"k8s.io/kubernetes/pkg/scheduler/metrics"
)

type cluster struct {
	Pod   *v1.Pod    `json:"pod"`
	Nodes []*v1.Node `json:"nodes"`
	Pods  []*v1.Pod  `json:"pods"`
}

// handle has what these plugins ask the scheduler for.
type handle struct {
	fwk.Handle
	snapshot *cache.Snapshot
}

func (h handle) SnapshotSharedLister() fwk.SharedLister { return h.snapshot }
func (h handle) Parallelizer() fwk.Parallelizer         { return parallelize.NewParallelizer(1) }
func (h handle) SharedInformerFactory() informers.SharedInformerFactory {
	return informers.NewSharedInformerFactory(nil, 0)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	metrics.Register() // its plugins count what they do in parallel
	var clusters []cluster
	if err := json.NewDecoder(os.Stdin).Decode(&clusters); err != nil {
		log.Fatal(err)
	}
	said := make([]string, len(clusters))
	for i, one := range clusters {
		for _, pod := range append(one.Pods, one.Pod) {
			corev1.SetObjectDefaults_Pod(pod)
		}
		said[i] = one.say(context.Background())
	}
	if err := json.NewEncoder(os.Stdout).Encode(said); err != nil {
		log.Fatal(err)
	}
}

// say returns what the scheduler writes into the pod's condition; nothing when a node takes the pod.
func (c cluster) say(ctx context.Context) string {
	snapshot := cache.NewSnapshot(c.Pods, c.Nodes)
	nodes := must(snapshot.NodeInfos().List())
	state := framework.NewCycleState()
	diagnosis := framework.Diagnosis{NodeToStatus: framework.NewDefaultNodeToStatus()}
	var named sets.Set[string]
	filters := []fwk.FilterPlugin{}
	for _, plugin := range plugins(ctx, handle{snapshot: snapshot}) {
		if before, ok := plugin.(fwk.PreFilterPlugin); ok {
			result, status := before.PreFilter(ctx, state, c.Pod, nodes)
			if status.IsSkip() {
				continue
			}
			if !status.IsSuccess() {
				diagnosis.PreFilterMsg = status.Message()
				return (&framework.FitError{Pod: c.Pod, NumAllNodes: len(nodes), Diagnosis: diagnosis}).Error()
			}
			if !result.AllNodes() {
				named = result.NodeNames
				diagnosis.NodeToStatus.SetAbsentNodesStatus(fwk.NewStatus(
					fwk.UnschedulableAndUnresolvable, "node(s) didn't satisfy plugin(s) ["+plugin.Name()+"]"))
			}
		}
		filters = append(filters, plugin.(fwk.FilterPlugin))
	}
	for _, node := range nodes {
		name := node.Node().Name
		if named != nil && !named.Has(name) {
			continue
		}
		status := firstRefusal(ctx, filters, state, c.Pod, node)
		if status == nil {
			return ""
		}
		diagnosis.NodeToStatus.Set(name, status)
	}
	return (&framework.FitError{Pod: c.Pod, NumAllNodes: len(nodes), Diagnosis: diagnosis}).Error()
}

func firstRefusal(
	ctx context.Context, filters []fwk.FilterPlugin, state fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo,
) *fwk.Status {
	for _, filter := range filters {
		if status := filter.Filter(ctx, state, pod, node); !status.IsSuccess() {
			return status
		}
	}
	return nil
}

// plugins are those that turn nodes down for reasons without volumes, in the scheduler's order.
func plugins(ctx context.Context, h fwk.Handle) []fwk.Plugin {
	features := feature.NewSchedulerFeaturesFromGates(utilfeature.DefaultFeatureGate)
	// Without device classes it changes nothing, and would want a manager of them.
	features.EnableDRAExtendedResource = false
	fit := &config.NodeResourcesFitArgs{ScoringStrategy: &config.ScoringStrategy{
		Type: config.LeastAllocated, Resources: []config.ResourceSpec{{Name: "cpu", Weight: 1}},
	}}
	spread := &config.PodTopologySpreadArgs{DefaultingType: config.ListDefaulting}
	return []fwk.Plugin{
		must(nodeunschedulable.New(ctx, nil, h, features)),
		must(tainttoleration.New(ctx, nil, h, features)),
		must(nodeaffinity.New(ctx, &config.NodeAffinityArgs{}, h, features)),
		must(nodeports.New(ctx, nil, h, features)),
		must(noderesources.NewFit(ctx, fit, h, features)),
		must(podtopologyspread.New(ctx, spread, h, features)),
		must(interpodaffinity.New(ctx, &config.InterPodAffinityArgs{}, h, features)),
	}
}
