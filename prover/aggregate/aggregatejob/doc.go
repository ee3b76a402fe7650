// Package aggregatejob plans and proves the nodes of aggregates for a cluster and for the commands.
//
// Its functions take and return types of the packages driver and engine. Those types would be promised if package
// aggregate exported the functions as methods. This package is not promised.
package aggregatejob
