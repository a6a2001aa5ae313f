package io.moldau.log.segment;

import static io.moldau.log.segment.PooledFile.WRITE_BEHIND_STEP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PooledFileTest {
    private static final Path DIRECTORY = Path.of("/segments");
    private static final int WRITE_BYTES = WRITE_BEHIND_STEP_BYTES / 2;

    private final List<Long> writtenSteps = new ArrayList<>();
    private final PooledFile file = createFile();
    private boolean isDiskBusy;
    private long endPosition;

    private PooledFile createFile() {
        var delegate = new SimDisk(1);
        var disk =
                (Disk)
                        Proxy.newProxyInstance(
                                Disk.class.getClassLoader(),
                                new Class<?>[] {Disk.class},
                                (_, method, arguments) ->
                                        method.getName().equals("tryWriteBehind")
                                                ? onWriteBehind((long) arguments[1])
                                                : method.invoke(delegate, arguments));
        disk.createDirectories(DIRECTORY);
        var created =
                new PooledFile(disk, new FilePool(8, _ -> {}), DIRECTORY, 0, SegmentNames.LOG, "");
        created.create();
        return created;
    }

    private boolean onWriteBehind(long position) {
        return !isDiskBusy && writtenSteps.add(position / WRITE_BEHIND_STEP_BYTES);
    }

    private void appendHalfSteps(int count) {
        for (int i = 0; i < count; i++) {
            file.write(ByteBuffer.allocate(WRITE_BYTES), endPosition);
            endPosition += WRITE_BYTES;
        }
    }

    @Test
    void writesOnlyCompleteStepsBehind() {
        appendHalfSteps(7);

        assertThat(writtenSteps).containsExactly(0L, 1L, 2L);
        assertThat(file.isUnsynced()).isTrue();
    }

    @Test
    void continuesWithTheStepThatTheDiskRejected() {
        appendHalfSteps(4);
        isDiskBusy = true;
        appendHalfSteps(4);

        isDiskBusy = false;
        appendHalfSteps(2);

        assertThat(writtenSteps).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void skipsTheStepsThatASyncHasWritten() {
        for (int i = 0; i < 3; i++) {
            appendHalfSteps(2);
            file.force();
        }

        appendHalfSteps(4);

        assertThat(writtenSteps).containsExactly(3L, 4L);
    }

    @Test
    void writesStepsAgainAfterATruncation() {
        appendHalfSteps(6);
        writtenSteps.clear();
        endPosition = WRITE_BEHIND_STEP_BYTES;
        file.truncate(endPosition);

        appendHalfSteps(4);

        assertThat(writtenSteps).containsExactly(1L, 2L);
    }
}
