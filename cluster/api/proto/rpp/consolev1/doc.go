// Package consolev1 is what the console's page and its doors (cluster/console) say to each other. Generated
// messages only, no goroutines.
package consolev1
