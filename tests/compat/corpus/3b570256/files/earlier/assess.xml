<?xml version="1.0" encoding="UTF-8"?>
<!-- Written by hadr: test results. -->
<testsuites name="hadr" tests="9" skipped="0" failures="0" errors="0">
    <testsuite name="hadr" tests="9" skipped="0" errors="0" failures="0">
        <testcase name="NameNode crash" classname="conf/core-site.xml"/>
        <testcase name="NameNode hang" classname="conf/core-site.xml"/>
        <testcase name="NameNode host loss" classname="conf/core-site.xml"/>
        <testcase name="NameNode partition" classname="conf/core-site.xml"/>
        <testcase name="ZKFC partition" classname="conf/core-site.xml"/>
        <testcase name="JournalNode host loss" classname="conf/core-site.xml"/>
        <testcase name="ZooKeeper host loss" classname="conf/core-site.xml"/>
        <testcase name="DR designs" classname="conf/core-site.xml"/>
        <testcase name="timeouts/session-out-of-range (conf/core-site.xml:12)" classname="conf/core-site.xml"/>
    </testsuite>
</testsuites>
