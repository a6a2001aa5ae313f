/// Tests of full disks and of corrupt or missing log files on real nodes.
package io.moldau.chaos.disk;
