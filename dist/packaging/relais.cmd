@echo off
rem Runs the installed Relais on Windows.
rem
rem RELAIS_JVM_OPTIONS   more options for the JVM, like -Xmx4g
rem RELAIS_JAVA_HOME     the Java to use
setlocal DisableDelayedExpansion
rem Java gets short (8.3) paths, because it cannot start with letters outside the code page.
call "%~dp0share\find-java.cmd" java || exit /b 1
set "commit="
for /f "usebackq" %%c in ("%~dp0share\commit") do set "commit=%%c"
set options="@%~sdp0share\jvm.options" "-Drelais.home=%~sdp0." "-Drelais.commit=%commit%" "-Djava.library.path=%~sdp0native"
set options=%options% -Dorg.xerial.snappy.use.systemlib=true -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8

rem The jump to a missing label ends this script, and the rest of the line still runs. So Ctrl-C does not ask "Terminate batch job?".
endlocal & goto #_end_# 2>nul || title %COMSPEC% & "%found_java%\bin\java.exe" %options% %RELAIS_JVM_OPTIONS% -cp "%~sdp0relais.jar" io.relais.cli.WindowsMain %*
