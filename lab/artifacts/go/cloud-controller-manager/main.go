// cloud-controller-manager tells Kubernetes of the state of EC2 instances. It runs Kubernetes' node
// lifecycle controller with AWS's provider. The usual command would also bring an HTTPS server for
// metrics, and with it the whole library of the API server.
package main

import (
	"context"
	"flag"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/clientcmd"
	cloudprovider "k8s.io/cloud-provider"
	aws "k8s.io/cloud-provider-aws/pkg/providers/v1"
	config "k8s.io/cloud-provider/config/v1alpha1"
	"k8s.io/cloud-provider/controllers/nodelifecycle"
	metrics "k8s.io/component-base/metrics/prometheus/controllers"
	"k8s.io/controller-manager/pkg/clientbuilder"
	"k8s.io/klog/v2"
)

func main() {
	kubeconfig := flag.String("kubeconfig", "", "the path of the kubeconfig")
	cloudConfig := flag.String("cloud-config", "", "the path of the provider's settings")
	flag.Parse()
	if err := run(context.Background(), *kubeconfig, *cloudConfig); err != nil {
		klog.Fatal(err)
	}
}

func run(ctx context.Context, kubeconfig, cloudConfig string) error {
	var defaults config.CloudControllerManagerConfiguration
	config.SetObjectDefaults_CloudControllerManagerConfiguration(&defaults)

	connection, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	connection.QPS = defaults.Generic.ClientConnection.QPS
	connection.Burst = int(defaults.Generic.ClientConnection.Burst)
	clients := clientbuilder.SimpleControllerClientBuilder{ClientConfig: connection}
	watches := informers.NewSharedInformerFactory(
		clients.ClientOrDie("shared-informers"), defaults.Generic.MinResyncPeriod.Duration)

	cloud, err := cloudprovider.InitCloudProvider(aws.ProviderName, cloudConfig)
	if err != nil {
		return err
	}
	cloud.Initialize(clients, ctx.Done())
	cloud.(cloudprovider.InformerUser).SetInformers(watches)

	controller, err := nodelifecycle.NewCloudNodeLifecycleController(
		watches.Core().V1().Nodes(), clients.ClientOrDie("node-controller"), cloud,
		defaults.KubeCloudShared.NodeMonitorPeriod.Duration)
	if err != nil {
		return err
	}
	watches.Start(ctx.Done())
	controller.Run(ctx, metrics.NewControllerManagerMetrics("cloud-controller-manager"))
	return nil
}
