// Package fairqueue shares the slots for expensive work, such as verification, fairly among
// tenants. The node's own work comes first. Waiting tenants are served round-robin.
package fairqueue
