@echo off
rem Runs Relais from the source tree on Windows. It finds a JDK, and builds the program if a source file has changed.
setlocal DisableDelayedExpansion
call "%~dp0dist\packaging\find-java.cmd" javac || exit /b 1
"%found_java%\bin\java.exe" -XX:TieredStopAtLevel=1 "%~sdp0dist\packaging\WindowsBuild.java" "%~sdp0." || exit /b 1
"%~dp0target\windows\relais\relais.cmd" %*
