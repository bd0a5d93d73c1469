// cloud-controller-manager tells Kubernetes of the state of EC2 instances.
package main

import (
	"os"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"
	cloudprovider "k8s.io/cloud-provider"
	aws "k8s.io/cloud-provider-aws/pkg/providers/v1"
	"k8s.io/cloud-provider/app"
	"k8s.io/cloud-provider/app/config"
	"k8s.io/cloud-provider/names"
	"k8s.io/cloud-provider/options"
	"k8s.io/component-base/cli"
	"k8s.io/component-base/cli/flag"
	"k8s.io/klog/v2"
)

func main() {
	os.Exit(cli.Run(newCloudControllerCommand()))
}

// newCloudControllerCommand returns the AWS cloud controller without its controller for tags, which is off
// by default.
func newCloudControllerCommand() *cobra.Command {
	settings, err := options.NewCloudControllerManagerOptions()
	if err != nil {
		klog.Fatal(err)
	}
	return app.NewCloudControllerManagerCommand(
		settings, newCloud, app.DefaultInitFuncConstructors, names.CCMControllerAliases(),
		flag.NamedFlagSets{}, wait.NeverStop)
}

func newCloud(config *config.CompletedConfig) cloudprovider.Interface {
	file := config.ComponentConfig.KubeCloudShared.CloudProvider.CloudConfigFile
	cloud, err := cloudprovider.InitCloudProvider(aws.ProviderName, file)
	if err != nil {
		klog.Fatal(err)
	}
	return cloud
}
