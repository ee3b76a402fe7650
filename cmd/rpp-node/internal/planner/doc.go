// Package planner implements 'rpp-node capacity': it records load, measures devices, and prints
// forecasts and fleet plans. Package capacity holds the simulation.
package planner
