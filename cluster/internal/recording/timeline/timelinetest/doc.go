// Package timelinetest simulates the reports of the largest proving group, for tests of what stores and shows timelines.
package timelinetest
