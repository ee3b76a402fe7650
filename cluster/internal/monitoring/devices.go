package monitoring

import "time"

// deviceAlerts are about devices that the cluster has stopped using.
func deviceAlerts(p Pace) []Alert {
	return []Alert{
		{
			// The window keeps the alert up while a GPU passes its test and then fails again.
			Name: "RppGPUFailing", Severity: Warning, Section: "a-gpu-is-failing",
			Expr:        labelled("max_over_time(rpp_cluster_gpu_set_aside["+p.window(5*time.Minute)+"])") + " == 1",
			Summary:     "GPU {{ $labels.gpu }} of " + nodeName + " has failed",
			Description: "The node proves on its CPU until the GPU passes a test. 'rpp-node status --verbose' names the GPU and shows the error.",
		},
		{
			Name: "RppDeviceQuarantined", Severity: Warning, For: time.Minute, Section: "a-device-is-quarantined",
			Expr:        byCluster("max", "rpp_cluster_quarantined > 0"+ofLeader, "kind"),
			Summary:     "a {{ $labels.kind }} is quarantined",
			Description: "It gets no work until an operator lifts the quarantine. 'rpp-node cluster quarantine list' shows the reason.",
		},
	}
}
