// Package webconsole implements 'rpp-node console', which serves the web console to a local browser
// and calls the cluster with the user's identity. Package cluster/monitor/console holds the pages.
package webconsole
