<project name="platforms">
  <description>
    Makes target/PLATFORM/holdfast-VERSION and a tar.gz of it. PlatformJars.java prepares its jars. documentation.txt lists the
    README and the files that it links to, directly or through other pages; DocumentedLinksTest checks that list.
  </description>

  <macrodef name="platform">
    <attribute name="name"/>
    <attribute name="natives"/>
    <attribute name="debian" default="all"/>
    <sequential>
      <local name="folder"/><local name="home"/>
      <property name="folder" value="holdfast-${project.version}"/>
      <property name="home" value="${project.build.directory}/@{name}/${folder}"/>
      <delete dir="${home}"/>
      <copy todir="${home}/lib" flatten="true" preservelastmodified="true">
        <restrict>
          <path refid="maven.runtime.classpath"/>
          <name xmlns="antlib:org.apache.tools.ant.types.resources.selectors" name="**/*.jar"/>
          <!-- Testcontainers and its libraries, for 'chaos run' in containers alone. -->
          <not xmlns="antlib:org.apache.tools.ant.types.resources.selectors">
            <name regex=".*(testcontainers|docker-java|duct-tape|jna|commons-(compress|codec|io|lang3))-.*"/>
          </not>
        </restrict>
      </copy>
      <java classname="PlatformJars.java" dir="${basedir}" fork="true" failonerror="true">
        <arg value="${home}/lib"/><arg value="@{natives}"/>
      </java>
      <java classname="Notices.java" dir="${basedir}" fork="true" failonerror="true">
        <arg value="${home}/lib"/><arg value="${project.build.directory}/licences/THIRD-PARTY.txt"/>
        <arg value="${home}/THIRD-PARTY-NOTICES.txt"/>
      </java>
      <copy todir="${home}">
        <fileset dir="${basedir}/.." includes="holdfast"/>
        <fileset dir="${basedir}/../cli/src/main/resources" includes="jvm.options"/>
        <fileset dir="${basedir}" includes="make-class-archive.sh,holdfast.yaml"/>
        <fileset dir="${basedir}/systemd" includes="*.service"/>
      </copy>
      <!-- Apart from the copy above: one copy task takes holdfast.yaml to only one place. -->
      <copy todir="${home}">
        <fileset dir="${basedir}/.." includesfile="${basedir}/documentation.txt"/>
      </copy>
      <!-- Beside the files of the API, so that protoc needs only one folder. -->
      <copy todir="${home}/proto/src/main/protobuf"><fileset dir="${basedir}/../proto/target/imports"/></copy>
      <chmod perm="755"><fileset dir="${home}" includes="holdfast,**/*.sh"/></chmod>
      <tar destfile="${project.build.directory}/${folder}-@{name}.tar.gz" compression="gzip" longfile="posix">
        <tarfileset dir="${home}" prefix="${folder}" username="root" group="root" excludes="holdfast,**/*.sh"/>
        <tarfileset dir="${home}" prefix="${folder}" username="root" group="root" filemode="755"
          includes="holdfast,**/*.sh"/>
      </tar>
      <fail message="the archive for @{name} has more than 100 MB: look for new libraries in ${home}/lib">
        <condition><and>
          <not><equals arg1="@{name}" arg2="any"/></not>
          <length file="${project.build.directory}/${folder}-@{name}.tar.gz" when="greater" length="100000000"/>
        </and></condition>
      </fail>
      <copy todir="${project.build.directory}/@{name}/deb">
        <fileset dir="${basedir}/deb"/>
        <filterset><filter token="architecture" value="@{debian}"/></filterset>
      </copy>
    </sequential>
  </macrodef>

  <!-- musl is the C library of Alpine Linux. -->
  <target name="linux-x86_64">
    <platform name="linux-x86_64" debian="amd64" natives="**/*-linux64.so,**/*-linux64-musl.so,**/linux/amd64/*,**/Linux/x86_64/*,**/Linux/x86_64-musl/*,**/*_linux_x86_64.so,**/*_epoll_x86_64.so"/>
  </target>
  <target name="linux-aarch64">
    <platform name="linux-aarch64" debian="arm64" natives="**/*-linux-aarch64.so,**/*-linux-aarch64-musl.so,**/linux/aarch64/*,**/Linux/aarch64/*,**/*_linux_aarch_64.so,**/*_epoll_aarch_64.so"/>
  </target>
  <target name="macos-aarch64">
    <platform name="macos-aarch64" natives="**/*-osx-arm64.jnilib,**/darwin/aarch64/*,**/Mac/aarch64/*,**/*_osx_aarch_64.jnilib,**/*_macos_aarch_64.jnilib,**/*_kqueue_aarch_64.jnilib"/>
  </target>
  <target name="any">
    <platform name="any" natives="**/*.so,**/*.dll,**/*.jnilib,**/*.dylib,**/*.a"/>
  </target>

  <target name="all" depends="linux-x86_64,linux-aarch64,macos-aarch64"/>

  <condition property="this.platform" value="linux-x86_64"><os name="Linux" arch="amd64"/></condition>
  <condition property="this.platform" value="linux-aarch64"><os name="Linux" arch="aarch64"/></condition>
  <condition property="this.platform" value="macos-aarch64"><os family="mac" arch="aarch64"/></condition>
  <property name="this.platform" value="any"/>
  <target name="this"><antcall target="${this.platform}" inheritRefs="true"/></target>
</project>
